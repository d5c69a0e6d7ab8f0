// Tests the reading of the audit log's records that start-up took from the cached tree.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { blockRecords } from "../../src/audit/block-tree.ts";
import { cachedTreeJson } from "../../src/audit/cached-tree.ts";
import { signCheckpoint } from "../../src/audit/checkpoint.ts";
import { leafHash } from "../../src/audit/tree.ts";
import { Frontier } from "../../src/audit/tree-verify.ts";
import { eventNumber, linesOf } from "./logs.ts";
import { memoryLog, signer } from "./memory-log.ts";

/** One full block, which is cached and signed. */
const lines = linesOf(Array.from({ length: blockRecords }, (_, index) => eventNumber(index, { text: "" })));
const frontier = new Frontier();
for (const line of lines) frontier.append(leafHash(line));
const signed = signCheckpoint({ size: blockRecords, root: frontier.root() }, signer);
const settings = {
  "log-tree": cachedTreeJson({ blocks: [frontier.root()], previous: JSON.parse(lines.at(-1) ?? "").hash }, signer),
  "signing-key-id": `${signer.name}+${signer.id}`,
};
const alteredAt = (seq: number) => lines.with(seq, lines[seq]?.replace("checkout", "payments") ?? "");

async function startOnCache(t: TestContext, stored = lines) {
  const log = memoryLog(t, { lines: stored, notes: [signed], settings });
  await log.checkpointer.start();
  assert.equal(log.checkpointer.refusal(), null);
  return log;
}

test("cached records that are intact are read once, and changes go on", async (t) => {
  const { checkpointer, seen, finishReading } = await startOnCache(t);
  await finishReading();
  assert.equal(checkpointer.refusal(), null);
  assert.deepEqual(seen, { recorded: [], warnings: [], readsFromStart: 1 });
});

test("without a cached tree the log is not read a second time", async (t) => {
  const { checkpointer, seen, finishReading } = memoryLog(t, { lines: lines.slice(0, 3) });
  await checkpointer.start();
  await finishReading();
  assert.equal(seen.readsFromStart, 1);
});

test("a cached record that was altered locks the log", async (t) => {
  const { checkpointer, finishReading } = await startOnCache(t, alteredAt(600));
  await finishReading();
  assert.match(checkpointer.refusal()?.message ?? "", /entry 600 of the audit log is missing or was altered/);
});

test("a stop in the middle of the reading is not reported as a failure", async (t) => {
  const { checkpointer, seen } = await startOnCache(t);
  await checkpointer.close();
  assert.deepEqual(seen, { recorded: [], warnings: [], readsFromStart: 1 });
});

test("an altered record that a round finds before the background read does is recorded once", async (t) => {
  const log = await startOnCache(t, alteredAt(600));
  // A new line that is no record makes the round read the whole log.
  log.lines.push("{}");
  await log.checkpointer.check();
  assert.deepEqual(log.seen.recorded, ["checkpoint.refused"]);
  await log.finishReading();
  assert.deepEqual(log.seen.recorded, ["checkpoint.refused"]);
});

test("an altered record that the cache covers, and no checkpoint, is found before anything is signed", async (t) => {
  const log = memoryLog(t, { lines: alteredAt(5), settings: { "log-tree": settings["log-tree"] } });
  await log.checkpointer.check();
  assert.match(log.checkpointer.refusal()?.message ?? "", /entry 5 of the audit log is missing or was altered/);
  assert.deepEqual(log.notes, []);
});
