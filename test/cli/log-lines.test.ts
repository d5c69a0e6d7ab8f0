// Tests that logging never blocks when its output is full, closed or hanging.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLineBuffer, type WriteChunk } from "../../src/cli/log-lines.ts";

/** A disk with so much room; null: it never answers. */
function disk(room: number | null) {
  const has = { room, text: "" };
  const put: WriteChunk = (piece, done) => {
    if (has.room === null) return;
    const bytes = Math.min(has.room, piece.length);
    has.text += piece.subarray(0, bytes).toString();
    has.room -= bytes;
    setImmediate(() => done(bytes < piece.length ? new Error("ENOSPC") : null, bytes));
  };
  return { has, put };
}

test("a full disk loses lines, counts them, and says so once it takes lines again", async () => {
  const { has, put } = disk(10);
  const told: number[] = [];
  const lines = createLineBuffer({ put, recovered: (lost) => told.push(lost) });
  for (const line of ["first\n", "second\n", "third\n"]) lines.write(line);
  assert.equal(await lines.flush(1_000), true);
  assert.deepEqual([lines.lost(), told], [2, []]);
  has.room = 1_000;
  lines.write("fourth\n");
  await lines.flush(1_000);
  assert.deepEqual([lines.lost(), told], [2, [2]]);
  // What was cut off stands on a line of its own: each other line can be read.
  assert.deepEqual(has.text.split("\n"), ["first", "seco", "fourth", ""]);
});

test("of a reader that hangs no more is kept than the bound, and the end does not wait for it", async () => {
  const lines = createLineBuffer({ put: disk(null).put, recovered: () => undefined, maxWaitingBytes: 100 });
  for (let count = 0; count < 50; count += 1) lines.write("123456789\n");
  // One is under way, ten wait.
  assert.equal(lines.lost(), 39);
  assert.equal(await lines.flush(1), false);
});

test("lines leave whole and in order, however many wait", async () => {
  const { has, put } = disk(10_000_000);
  const lines = createLineBuffer({ put, recovered: () => undefined });
  const sent = Array.from({ length: 5_000 }, (_, count) => `${count} ${"ü".repeat(count % 90)}\n`);
  for (const line of sent) lines.write(line);
  await lines.flush(5_000);
  assert.equal(has.text, sent.join(""));
});
