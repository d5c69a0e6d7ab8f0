// Tests which changes of a large release are written at the same time, and what stops or interrupts them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { findBatch } from "../../../src/dispatch/execute/batch/find.ts";
import { start } from "../../approvals/make.ts";
import { count, numbered, release } from "./large-release.ts";
import { after, before, creation, live, object, refused, unanswered, unreachable, update, written } from "./samples.ts";
import { endLease, freeze, halt, Stage, settled, summaryOf } from "./stage.ts";

const ofKind = (group: string, resource: string) => ({
  object: { ...object, kind: { ...object.kind, group, resource } },
});

for (const [what, other] of [
  ["a Job", ofKind("batch", "jobs")],
  ["a kind of a later stage", ofKind("apps", "deployments")],
  ["a deletion", { operation: "delete" }],
  ["a change that waits for all before it", { awaitsAll: true }],
  ["a hook that is waited for", { isAwaited: true }],
  ["a change without a dry run", { dryRunAfter: 0 }],
  ["a change with another role", { role: "sync" }],
  ["an object of another cluster", { object: { ...object, cluster: "staging" } }],
  ["a change that a controller must act on", { awaits: { judge: "flux-fetch", expected: {} } }],
] as const)
  test(`a batch ends before ${what}`, () => {
    const { at } = release({ changes: numbered(update).with(3, { ...update, ...other }) });
    assert.equal(findBatch(at.stored, 0).length, 3);
  });

test("a small release, and several objects that are no release, are written one by one", () => {
  assert.deepEqual(findBatch(release({ changes: numbered(update, 9) }).at.stored, 0), []);
  assert.deepEqual(findBatch(new Stage({ changes: numbered(update) }).stored, 0), []);
});

test("sixteen writes are under way at a time, each after its intent, and two transactions store them", async () => {
  const { at, sent } = release();
  const intents: number[] = [];
  at.afterCommit = () => intents.push(count(at, "intended"));

  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual([intents, sent.length, new Set(sent).size], [[16, 0, 4, 0], 20, 20]);
});

/** The reads of the changes from the fourth on are answered only after the first three were sent. */
async function lateRead(index: number) {
  if (index > 2) for (const _ of [1, 2, 3]) await settled();
  return live(before);
}

for (const [what, answer] of [
  ["a refusal", () => refused],
  ["a halt", (at: Stage) => halt(at) ?? written],
  ["a freeze", (at: Stage) => freeze(at) ?? written],
] as const)
  test(`Guarantee (execution): After ${what}, no further write of a large release starts`, async () => {
    const { at, sent } = release({ read: lateRead, write: (index, stage) => (index === 1 ? answer(stage) : written) });
    assert.match(summaryOf(await at.apply()), /^failed: .*Sent at the same time: ConfigMap map-0.*ConfigMap map-2\.$/);
    assert.deepEqual([sent, count(at, "not-started"), at.steps.length], [[0, 1, 2], 13, 16]);
  });

test("a halt before a batch stores no intent", async () => {
  const { at } = release();
  halt(at);
  assert.match(summaryOf(await at.apply()), /^failed: Nothing was written\. Stopped: .*halted/);
  assert.deepEqual(at.steps, []);
});

test("a fault of one call holds the request after its batch", async () => {
  const { at, sent } = release({ read: (index) => (index === 4 ? unreachable : live(before)) });
  assert.match(summaryOf(await at.apply()), /^held: /);
  assert.deepEqual([sent.length, at.steps[4]], [15, "not-started"]);
});

test("a batch whose lease has run out is recorded as not sent", async () => {
  const { at, sent } = release({ read: (_, stage) => endLease(stage) ?? live(before) });
  assert.match(summaryOf(await at.apply()), /^lost: the lease ran out/);
  assert.deepEqual([sent, count(at, "not-started")], [[], 16]);
});

test("a call without an answer is looked up and sent again before the next batch", async () => {
  const answers = [unanswered];
  const { at, sent } = release({ write: (index) => (index === 0 ? (answers.pop() ?? written) : written) });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(sent.slice(15), [15, 0, 16, 17, 18, 19]);
});

test("after a crash, what has landed is not sent again, and the missing objects are waited for once", async () => {
  const read = (index: number) => (index < 8 ? live(after) : null);
  const { at, sent } = release({ changes: numbered(creation), steps: Array(16).fill("intended"), read });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual([count(at, "found-done"), sent.length, Math.min(...sent), at.now - start], [8, 12, 8, 10_000]);
});

test("after a crash, a refusal in a batch stops the changes before it too, and the others are looked up", async () => {
  const read = (index: number) => live(index === 1 ? after : before);
  const { at, sent } = release({ steps: ["not-started", "unknown", "unknown", "refused"], read });
  assert.equal(summaryOf(await at.apply()), "failed: As recorded.");
  assert.deepEqual([sent, at.steps], [[], ["not-started", "found-done", "not-started", "refused"]]);
});

test("a call that stays in doubt makes the outcome of a stopped release unknown", async () => {
  const { at } = release({ steps: ["intended", "intended", "refused"], read: () => unreachable });
  assert.match(summaryOf(await at.apply()), /^unknown: /);
  assert.deepEqual(at.steps, ["unknown", "unknown", "refused"]);
});

test("a last check that gets no answer holds a batch", async () => {
  const { at, sent } = release();
  Object.assign(at.acting.deps, { checkChangesAllowed: () => refuse("freezes-unknown", "No answer.", "") });
  assert.deepEqual([summaryOf(await at.apply()), sent], ["held: No answer.", []]);
});

test("a change that is found written while the release stops is no longer called unknown", async () => {
  const reads = [refused.refusal, live(after)];
  const { at } = release({ steps: ["unknown"], read: () => reads.shift() });
  assert.match(summaryOf(await at.apply()), /^failed: .*found only later/);
  assert.deepEqual(at.steps, ["found-done"]);
});

test("Jobs are written one by one, also if they follow each other", () => {
  const { at } = release({ changes: numbered({ ...creation, ...ofKind("batch", "jobs") }) });
  assert.deepEqual(findBatch(at.stored, 0), []);
});
