// Tests what a round of the checkpointer signs, records and refuses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkpointAt, eventNumber, linesOf, newSigner } from "./logs.ts";
import { memoryLog, signer } from "./memory-log.ts";

const lines = linesOf([0, 1, 2].map((index) => eventNumber(index)));
const longer = checkpointAt(linesOf([0, 1, 2, 3, 4, 5].map((index) => eventNumber(index))), 6, signer);
const settings = { "signing-key-id": `${signer.name}+${signer.id}` };

test("an empty log is not signed", async (t) => {
  const { checkpointer, notes } = memoryLog(t, { lines: [] });
  await checkpointer.check();
  assert.deepEqual([notes, checkpointer.refusal()], [[], null]);
});

test("a log that has not grown is not signed again", async (t) => {
  const { checkpointer, notes } = memoryLog(t, { lines });
  await checkpointer.check();
  await checkpointer.check();
  assert.deepEqual(notes, [checkpointAt(lines, 3, signer)]);
});

test("a fork that nobody accepts keeps the log locked and unsigned, and is recorded once", async (t) => {
  const { checkpointer, notes, seen } = memoryLog(t, { lines, notes: [longer], settings });
  await checkpointer.check();
  await checkpointer.check();
  assert.match(checkpointer.refusal()?.message ?? "", /shorter than its last signed checkpoint/);
  assert.deepEqual([notes, seen.recorded], [[longer], ["checkpoint.refused"]]);
});

test("a loss that is reported during a round stops changes at once", async (t) => {
  const { checkpointer } = memoryLog(t, { lines });
  await checkpointer.check();
  const round = checkpointer.check();
  checkpointer.doubt({ why: "the database held 8 records, and now holds 3", size: 3 });
  assert.match(checkpointer.refusal()?.message ?? "", /still being verified/);
  await round;
});

test("a log that is too short for a cached tree is signed without a failure", async (t) => {
  const { checkpointer, notes } = memoryLog(t, { lines });
  await checkpointer.check();
  assert.deepEqual([notes.length, checkpointer.saveFailure()], [1, null]);
});

test("a log that went back counts as restored, also under a new key, and not when only its key is new", async (t) => {
  const old = newSigner(signer.name);
  const rekeyed = { "signing-key-id": `${old.name}+${old.id}` };
  for (const [stored, count] of [
    [{ notes: [longer], settings }, 1],
    [{ notes: [longer], settings: rekeyed }, 1],
    [{ notes: [checkpointAt(lines, 3, old)], settings: rekeyed }, 0],
  ] as const) {
    const { checkpointer, losses } = memoryLog(t, { lines, ...stored, onAccept() {} });
    await checkpointer.check();
    assert.deepEqual([checkpointer.refusal(), losses.length], [null, count]);
  }
});

test("a log that is altered while its fork is accepted stays locked and unsigned", async (t) => {
  const onAccept = (stored: string[]) => stored.splice(1, 1, "{}");
  const { checkpointer, notes } = memoryLog(t, { lines, notes: [longer], settings, onAccept });
  await checkpointer.check();
  assert.match(checkpointer.refusal()?.message ?? "", /entry 1 of the audit log is missing or was altered/);
  assert.deepEqual(notes, []);
});
