// Tests what the progress of a commit leaves in its request, in the audit log and on its card.
import assert from "node:assert/strict";
import { test } from "node:test";
import { record, showWait } from "../../../../src/features/git/run/record.ts";
import { start } from "../../../approvals/make.ts";
import { openStage } from "./stage.ts";

const stage = await openStage();

test("a wait that the card shows already is not stored again", async (t) => {
  const { run, request, stored } = await stage(t);
  await showWait(run, request, "Waiting.");
  await showWait(run, await stored(), "Waiting.");
  assert.equal((await stored()).revision, request.revision + 1);
});

test("a new state of a change replaces its last one, and leaves those of other changes", async (t) => {
  const { run, stored } = await stage(t);
  await record({ ...run, index: 1 }, { step: "written" });
  await record(run, { step: "intended" });
  await record(run, { step: "proposed" });
  const steps = (await stored()).execution?.steps.map(({ index, state }) => `${index} ${state}`);
  assert.deepEqual(steps, ["0 proposed", "1 written"]);
});

test("a call that surely wrote nothing is audited as refused, and one without an answer as failed", async (t) => {
  const { run, deps, id } = await stage(t);
  for (const known of ["not-written", "unknown"] as const)
    await record(run, { event: { code: "write.failed", says: "No.", known } });
  const records = await deps.store.audit.list({ afterSeq: -1, limit: 10_000 });
  const outcomes = records.filter(({ request }) => request === id).map(({ outcome }) => outcome);
  assert.deepEqual(outcomes, ["refused", "failed"]);
});

test("an entry updates the card once, and posts none for an ended step that was approved with its run", async (t) => {
  const { run, deps, update } = await stage(t);
  const { store } = deps;
  const messagesFor = async (holder: typeof run.holder) => {
    const put: unknown[] = [];
    const transact: typeof store.transact = (work) =>
      store.transact((tx) => work({ ...tx, outbox: { ...tx.outbox, put: async (one) => void put.push(one) } }));
    await record({ ...run, holder, deps: { ...deps, store: { ...store, transact } } }, { says: "Waiting." });
    return put.length;
  };
  assert.equal(await messagesFor(run.holder), 1);
  await update({ state: "cancelled", endedAt: start });
  assert.equal(await messagesFor(null), 1);
  await update({ requirement: null, under: { run: "r-0000000" } as never });
  assert.equal(await messagesFor(null), 0);
});
