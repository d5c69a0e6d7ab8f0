// Tests what a round of the checkpointer signs, records and refuses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkpointAt, eventNumber, linesOf } from "./logs.ts";
import { memoryLog, signer } from "./memory-log.ts";

const lines = linesOf([0, 1, 2].map((index) => eventNumber(index)));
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
  const longer = checkpointAt(linesOf([0, 1, 2, 3, 4, 5].map((index) => eventNumber(index))), 6, signer);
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
