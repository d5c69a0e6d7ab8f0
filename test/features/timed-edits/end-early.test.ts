// Tests who can end the time of a timed edit early, and when.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endEarly } from "../../../src/features/timed-edits/end-early.ts";
import { ann, asker, stranger } from "../../approvals/fixtures.ts";
import { codeOf, minute, start } from "../../approvals/make.ts";
import { depsOn, sharedStore } from "../../dispatch/on-store.ts";
import { storeEdit } from "./stored.ts";

const store = await sharedStore();
const later = start + 30 * minute;

async function cancel(by: typeof asker, request = {}) {
  const { edit } = await storeEdit(store, { endsAt: later }, request);
  const answer = await endEarly(depsOn(store), edit.id, by);
  return { answer, endsAt: (await store.timedEdits.get(edit.id))?.endsAt };
}

test("only the requester and the approvers can end the time early", async () => {
  for (const by of [asker, ann]) assert.equal((await cancel(by)).endsAt, start);
  const { answer, endsAt } = await cancel(stranger);
  assert.deepEqual([codeOf(answer), endsAt], ["not-yours", later]);
});

test("the time of a request that is still open is not ended early", async () => {
  assert.deepEqual(await cancel(asker, { state: "verifying", endedAt: null }), { answer: null, endsAt: later });
});
