// Tests that a failed write to the checkpoint store leaves no partial file and gives a readable error.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { directoryCheckpointStore } from "../../src/audit/checkpoint-store.ts";
import { writeFileAtomic } from "../../src/audit/write-atomic.ts";
import { temporaryDirectory } from "../store/samples.ts";

test("a file that could not be put in its place leaves no draft, however often it is tried", async (t) => {
  const folder = temporaryDirectory(t);
  mkdirSync(join(folder, "taken", "by-somebody"), { recursive: true });
  for (let attempt = 0; attempt < 3; attempt += 1)
    await assert.rejects(writeFileAtomic(folder, { name: "taken", text: "text", mode: 0o600 }), { code: "EISDIR" });
  assert.deepEqual(readdirSync(folder), ["taken"]);
});

test("the draft of a process that was killed goes with the next file; one that is being written stays", async (t) => {
  const folder = temporaryDirectory(t);
  const [left, underWay] = [join(folder, ".one.0.draft"), join(folder, ".two.0.draft")];
  writeFileSync(left, "ha");
  writeFileSync(underWay, "hal");
  const hourAgo = new Date(Date.now() - 3_600_000);
  utimesSync(left, hourAgo, hourAgo);
  await writeFileAtomic(folder, { name: "three", text: "whole", mode: 0o600 });
  assert.deepEqual(readdirSync(folder), [".two.0.draft", "three"]);
});

test("a second place that takes nothing is named with the reason", async (t) => {
  const directory = join(temporaryDirectory(t), "checkpoints");
  writeFileSync(directory, "a file where the directory should be");
  const checkpointStore = directoryCheckpointStore(directory);
  const message = `the checkpoint directory ${directory} can't be written: it is not a directory (ENOTDIR)`;
  await assert.rejects(checkpointStore.keep("note", 5), { message });
  await assert.rejects(checkpointStore.latest(), /can't be read: it is not a directory \(ENOTDIR\)/);
});
