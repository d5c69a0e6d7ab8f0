// Tests which fields a timed edit gives up after a read of its object.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../../src/core/refusal.ts";
import { lookAsRequester } from "../../../src/features/timed-edits/look.ts";
import { noteLook } from "../../../src/features/timed-edits/note-look.ts";
import { minute, requestId, start } from "../../approvals/make.ts";
import { forbidden } from "../../dispatch/execute/samples.ts";
import { directoryDown, sharedStore } from "../../dispatch/on-store.ts";
import { jobDeps, type Read, scriptedObject } from "../../dispatch/scripted-object.ts";
import { level, mode, workload } from "./make.ts";
import { putEdit, reported, storeEdit } from "./stored.ts";

const store = await sharedStore();

interface Case {
  readonly edit?: Partial<TimedEdit>;
  /** What another replica has stored since the edit was read. */
  readonly since?: Partial<TimedEdit>;
  readonly live?: Read;
  /** What the requester reads, if it is not `live`. */
  readonly own?: Read;
  /** The directory's answer about the requester. */
  readonly absent?: Refusal;
}

/** Without `live`, somebody has set LEVEL to a third value. */
async function look({ edit: more, since, live = workload({ LEVEL: "warn" }), own = live, absent }: Case) {
  const { edit, change } = await storeEdit(store, more);
  const before = { ...edit, ...since };
  if (since !== undefined) await putEdit(store, before);
  const clusters = {
    ...scriptedObject({ reads: [live] }).clusters,
    as: () => scriptedObject({ reads: [own] }).clusters,
  };
  const deps = jobDeps(store, { clusters, ...(absent && { people: { person: async () => absent } }) });
  const seen = await lookAsRequester(deps, { edit, change });
  if (!isRefusal(seen)) await noteLook(deps, { edit, change }, { ...seen, freeze: undefined });
  return { before, after: await store.timedEdits.get(edit.id), says: await reported(store, edit) };
}

const endsAt = start + minute;
const trouble = { at: start, calls: 1, says: "It failed." };
const hasLeft = refuse("not-a-member", "The account is deactivated.", "Ask the admin of the workspace.");
const createdAgain = workload({}, "u9");

const kept: Readonly<Record<string, Case>> = {
  "its write may still be on its way": { edit: { endsAt, isUnsure: true }, live: workload({ LEVEL: "info" }) },
  "the directory does not answer": { absent: directoryDown },
  "the requester can't read its object, and nobody was called yet": { own: forbidden },
  "it is in Git, and its object was created again": { edit: { owner: "git" }, live: createdAgain },
  "it is in Git, and the requester can still plan its failing return": {
    edit: { owner: "git", trouble },
    live: workload({ LEVEL: "info" }),
  },
  "it is in Git, the requester has left, and nobody was called yet": {
    edit: { owner: "git" },
    absent: hasLeft,
    live: workload({ LEVEL: "info" }),
  },
  "its return was requested during the read": { since: { returnedBy: requestId } },
  "the changed field was given up during the read": { edit: { fields: [level, mode] }, since: { fields: [mode] } },
};

for (const [when, given] of Object.entries(kept))
  test(`a timed edit stays as it is if ${when}`, async () => {
    const { before, after, says } = await look(given);
    assert.deepEqual([after, says], [before, ""]);
  });

const [changed, deleted] = [/^Somebody has changed LEVEL of app since/, /was deleted, so there is nothing to return/];

const ended: readonly (readonly [string, Case, RegExp])[] = [
  ["somebody changes its field before its end", { edit: { endsAt } }, changed],
  ["its field was changed, and the requester has left", { absent: hasLeft }, changed],
  ["its field was changed after a call, and only the bot can read it", { edit: { trouble }, own: forbidden }, changed],
  ["it is in Git, and only the cluster can decide", { edit: { owner: "git", trouble }, absent: hasLeft }, changed],
  [
    "it is in Git, and was set back by hand for a requester who has left",
    { edit: { owner: "git", trouble }, absent: hasLeft, live: workload({ LEVEL: "info" }) },
    /is back already/,
  ],
  ["it is in Git, and its object is missing at its end", { edit: { owner: "git" }, live: null }, deleted],
];

for (const [when, given, message] of ended)
  test(`a timed edit ends if ${when}`, async () => {
    const { after, says } = await look(given);
    assert.equal(after, null);
    assert.match(says, message);
  });

test("a timed edit gives up only the field that somebody has changed", async () => {
  assert.deepEqual((await look({ edit: { fields: [level, mode] } })).after?.fields, [mode]);
});
