// Tests what keeps a batch from being sent or recorded, and how its calls in doubt are settled when a release stops.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyChanges } from "../../../src/dispatch/execute/apply-changes.ts";
import { held } from "../../approvals/fixtures.ts";
import { count, numbered, release } from "./large-release.ts";
import {
  after,
  before,
  creation,
  forbidden,
  live,
  unanswered,
  unapproved,
  unreachable,
  update,
  written,
} from "./samples.ts";
import { halt, Stage, summaryOf, takeOver } from "./stage.ts";

test("a feature can stop a batch at any of its changes, before one of them is begun", async () => {
  const stopped = { kind: "stopped", outcome: "failed", message: "Not ready." };
  const applyChange = async (_execution, _request, { index }) => (index === 5 ? stopped : null);
  const { at } = release({ deps: { features: [{ name: "gate", applyChange }] } });
  assert.deepEqual([summaryOf(await at.apply()), at.steps], ["failed: Not ready.", []]);
});

test("a batch for a cluster that is no longer configured stores no intent", async () => {
  const at = new Stage({ changes: numbered(update), plan: { applied: { members: [] } }, cluster: null });
  assert.deepEqual(
    [summaryOf(await at.apply()), at.steps],
    ["failed: Cluster production is no longer configured.", []],
  );
});

for (const [what, steps] of [
  ["begins no batch", []],
  ["looks no interrupted call up", ["intended", "intended"]],
] as const)
  test(`a runner that was replaced ${what}`, async () => {
    const { at } = release({ steps, read: () => assert.fail("it was read") });
    takeOver(at);
    assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
    assert.deepEqual(at.steps, steps);
  });

test("a runner that is replaced during a batch records no result", async () => {
  const { at } = release({ write: (_, stage) => takeOver(stage) ?? written });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
  assert.equal(count(at, "intended"), 16);
});

test("Guarantee (execution): No call of a batch is sent unless each of its intents is stored", async () => {
  const { at, sent } = release();
  const outdated = at.stored;
  const steps = [{ index: 3, state: "written", object: "map-3", says: "As recorded." }];
  at.stored = { ...outdated, execution: { ...outdated.execution, steps } };

  const input = { holder: held, maySend: async () => null, mustLeave: () => false };
  await assert.rejects(applyChanges(at.acting, outdated, input), /did not store each intent of a batch/);
  assert.deepEqual(sent, []);
});

test("no batch is sent after one in which an object was stored with other values than the approved ones", async () => {
  const { at, sent } = release({
    write: (index) => (index === 1 ? { ...written, stored: live(unapproved) } : written),
  });
  assert.match(summaryOf(await at.apply()), /^failed: .*a webhook or another writer changed data\.level/);
  assert.equal(sent.length, 16);
});

const twoInDoubt = ["unknown", "unknown", "refused"];

test("during a halt, the calls of a stopped release are neither looked up nor fenced", async () => {
  const { at } = release({ steps: twoInDoubt, read: () => assert.fail("it was read") });
  halt(at);
  assert.deepEqual([summaryOf(await at.apply()), at.steps], ["unknown: As recorded.", twoInDoubt]);
});

test("a stopped release looks up no further call in a cluster that does not answer", async () => {
  const read = (index: number) => (index === 0 ? unreachable : assert.fail("it was read"));
  assert.equal(summaryOf(await release({ steps: twoInDoubt, read }).at.apply()), "unknown: As recorded.");
});

test("a runner that is replaced while its release stops leaves the end to the next one", async () => {
  const { at } = release({ steps: twoInDoubt, read: (_, stage) => takeOver(stage) ?? live(before) });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
});

test("a creation that may still arrive is not recorded as unsent when its release stops", async () => {
  const { at } = release({ changes: numbered(creation), steps: twoInDoubt, read: () => null });
  assert.deepEqual([summaryOf(await at.apply()), at.steps], ["unknown: As recorded.", twoInDoubt]);
});

test("a release that stops at a call in doubt keeps the reason for that doubt", async () => {
  const { at } = release({ steps: ["unknown"], read: () => forbidden });
  assert.match(summaryOf(await at.apply()), /^unknown: .*map-0: The cluster forbids it/);
});

test("once the first call in doubt is found written, the outcome names the next one", async () => {
  const reads = [forbidden, live(after), forbidden];
  const { at } = release({ steps: ["unknown", "unknown"], read: () => reads.shift() });
  assert.match(summaryOf(await at.apply()), /^unknown: .*map-1: its call got no answer/);
});

test("a call of a batch that has met a fault is not tried again at once, and none in doubt is looked up", async () => {
  const faults = [unreachable];
  const read = (index: number) => (index === 4 && faults.pop()) || live(before);
  const { at, sent } = release({ read, write: (index) => (index === 0 ? unanswered : written) });
  assert.equal(summaryOf(await at.apply()), `held: ${unreachable.message}`);
  assert.deepEqual([sent.length, at.steps[0], at.steps[4]], [15, "unknown", "not-started"]);
});

test("a batch whose last check got no answer is not tried again at once", async () => {
  const faults = [unreachable];
  const { at, sent } = release({ deps: { checkChangesAllowed: () => faults.pop() ?? null } });
  assert.deepEqual([summaryOf(await at.apply()), sent], [`held: ${unreachable.message}`, []]);
});

test("a small request that stops is not read from the store again", async () => {
  const at = new Stage({ known: "refused" });
  at.acting.deps.store.requests.get = () => assert.fail("it was read");
  assert.equal(summaryOf(await at.apply()), "failed: As recorded.");
});

test("the interrupted call of a small request is not marked before its own turn", async () => {
  const at = new Stage({ known: "intended" });
  at.isLeaving = true;
  assert.deepEqual([summaryOf(await at.apply()), at.steps], ["left", ["intended"]]);
});
