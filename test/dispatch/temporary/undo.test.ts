// Tests what the undo of a temporary change writes and records, for each answer of the cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TemporaryChange } from "../../../src/core/records/temporary-change.ts";
import { undoTemporaryChange, watchTemporaryChange } from "../../../src/dispatch/temporary/undo.ts";
import { start } from "../../approvals/make.ts";
import { conflict, refused, unanswered, unreachable } from "../execute/samples.ts";
import { nextId, sharedStore } from "../on-store.ts";
import { jobDeps, type Script, scriptedObject } from "../scripted-object.ts";
import { sampleTemporaryChange } from "./samples.ts";

const store = await sharedStore();

const holding = (suspend: boolean | string, uid = "u1") => ({ metadata: { uid }, spec: { suspend } });
const [during, before] = [holding(true), holding(false)];
const [undo, fence] = [{ spec: { suspend: false } }, { metadata: {} }];

/** How it ends, or what people are told instead, and then the body of each write. */
async function run(script: Script, over: Partial<TemporaryChange> = {}, work = undoTemporaryChange) {
  const temporary = sampleTemporaryChange(nextId(), { ending: { at: start, why: "The time is over." }, ...over });
  await store.transact((tx) => tx.temporaryChanges.put(temporary));
  const { clusters, writes } = scriptedObject(script);
  await work(jobDeps(store, { clusters }), temporary);
  const now = await store.temporaryChanges.get(temporary.id);
  return [now?.outcome?.kind ?? now?.trouble?.says ?? "open", ...writes.map(({ body }) => body)];
}

test("an undo is done only once it is read back", async () => {
  assert.deepEqual(await run({ reads: [during, before] }), ["undone", undo]);
  assert.deepEqual(await run({ reads: [during, during, before], outcomes: [conflict] }), ["undone", undo, undo]);
});

test("a change that may still be on its way is fenced once, and then counts as never made", async () => {
  assert.deepEqual(await run({ reads: [before] }, { write: "unsure" }), ["never-made", fence]);
});

test("a change that lands before its fence is undone", async () => {
  for (const outcome of [conflict, unanswered]) {
    const script = { reads: [before, during, before], outcomes: [outcome] };
    assert.deepEqual(await run(script, { write: "unsure" }), ["undone", fence, undo]);
  }
});

test("an undo leaves alone a field that somebody has set, and an object that was created again", async () => {
  assert.deepEqual(await run({ reads: [holding("theirs")] }, { write: "unsure" }), ["changed"]);
  assert.deepEqual(await run({ reads: [before] }), ["changed"]);
  assert.deepEqual(await run({ reads: [holding(true, "u2")] }), ["gone"]);
});

test("an undo that the cluster refuses, or can't read for, stays open and says why", async () => {
  assert.deepEqual(await run({ reads: [during], outcomes: [refused] }), ["The cluster forbids it.", undo]);
  assert.deepEqual(await run({ reads: [unreachable] }), [unreachable.message]);
});

test("a change is watched only once it is known to be written", async () => {
  const watch = (write: TemporaryChange["write"]) =>
    run({ reads: [before] }, { write, ending: null }, watchTemporaryChange);
  assert.deepEqual(await watch("unsure"), ["open"]);
  assert.deepEqual(await watch("made"), ["changed"]);
});

test("a change ends before its time when its object is deleted", async () => {
  assert.deepEqual(await run({ reads: [null] }, { ending: null }, watchTemporaryChange), ["gone"]);
});

test("a watched change stays open while it is in place, or can't be read", async () => {
  for (const read of [during, unreachable])
    assert.deepEqual(await run({ reads: [read] }, { ending: null }, watchTemporaryChange), ["open"]);
});
