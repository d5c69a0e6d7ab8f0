// Tests the verbs on Argo Rollouts: their exact patches, what they are bound to, and how status is read.
import assert from "node:assert/strict";
import { after, beforeEach, describe, test } from "node:test";
import { asObject, clone, type JsonObject } from "../../demo/cluster/json.ts";
import { rolloutDefinition, seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { checkRolloutUnchanged } from "../../src/changes/drafts/argo-rollout.ts";
import { objectChanges } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { hasSameMeaning, mayBeOverwritten, showsDone, writeChange } from "../../src/dispatch/execute/write-change.ts";
import { argoRollout } from "../../src/kubernetes/judges/argo-rollout.ts";
import { openVerbHarness } from "./harness.ts";
import { commandContext, plainTextOf } from "./make.ts";

const bench = await openVerbHarness({}, [rolloutDefinition]);
after(() => bench.close());
const { objects } = bench.sample;
seedRollouts(objects);
// From here on the clock stands still, so no controller reacts.
bench.sample.advance(60_000);
const where = { kind: "Rollout", namespace: "releases", name: "recommender" };
const now = () => JSON.parse(JSON.stringify(objects.get(where)));
const paused = clone(asObject(objects.get(where)?.status));
const set = (status: JsonObject) => objects.editStatus(where, status);
const unpaused = { pauseConditions: null, controllerPause: null };
const aborted = { ...unpaused, abort: true, abortedAt: "2026-01-01T00:00:00Z" };
const reset = () => void set({ abort: null, abortedAt: null, canary: null, promoteFull: null, ...paused });

async function planned(verb: string) {
  const plan = await bench.plan(`${verb} recommender`);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  const [change] = objectChanges(plan.changes);
  assert.ok(change !== undefined);
  return { plan, change };
}

async function refused(command: string): Promise<string> {
  const plan = await bench.plan(command);
  assert.ok(isRefusal(plan), command);
  return plainTextOf(plan);
}

const analysis = (status: string, message = "") => ({
  canary: { currentStepAnalysisRunStatus: { name: "errors", status, message } },
});

describe("the verbs on Rollouts", () => {
  beforeEach(reset);

  test("the patches are those of the kubectl plugin", async () => {
    for (const [verb, state, status] of [
      ["promote", {}, { pauseConditions: null }],
      ["promote", unpaused, { pauseConditions: null, currentStepIndex: 2 }],
      ["promote", analysis("Inconclusive"), { pauseConditions: null, controllerPause: false, currentStepIndex: 2 }],
      ["promote --full", {}, { promoteFull: true }],
      ["abort", {}, { abort: true }],
      ["retry", aborted, { abort: false }],
    ] as const) {
      reset();
      set(state);
      const { call } = (await planned(verb)).change;
      assert.deepEqual(call.body, { status });
      assert.match(call.path, /recommender\/status$/);
    }
  });

  test("Guarantee (delivery): An approval to promote a Rollout covers only one step of one revision", async () => {
    const { plan, change } = await planned("promote");
    const refusalText = () =>
      checkRolloutUnchanged({ ref: change.object, object: now() }, { ...commandContext, approved: [change] });
    set({ availableReplicas: 3 });
    assert.equal((await planned("promote")).plan.digest, plan.digest);
    assert.equal(refusalText(), null);
    const cluster = bench.ports.clusters.get("production");
    assert.ok(cluster !== null);
    for (const moved of [{ currentStepIndex: 3 }, { currentPodHash: "newer" }]) {
      set({ ...paused, ...moved });
      const next = await planned("promote");
      assert.notEqual(next.plan.digest, plan.digest);
      assert.ok(!hasSameMeaning(next.change, change));
      assert.equal(refusalText()?.code, "plan-drifted");
      const writing = { requestId: "r-1", deadlineMs: 10_000, unstablePaths: [], checkBeforeSend: async () => null };
      assert.equal((await writeChange({ cluster, change, ...writing })).kind, "stale");
    }
    assert.match(await refused("promote recommender --revision 2 --step 4"), /changed since you looked/);
    assert.match(await refused("promote recommender --revision 1 --step 2"), /changed since you looked/);
  });

  test("a later step voids a full promotion, but not an abort", async () => {
    const [full, abort] = [await planned("promote --full"), await planned("abort")];
    set({ currentStepIndex: 3 });
    assert.notEqual((await planned("promote --full")).plan.digest, full.plan.digest);
    assert.equal((await planned("abort")).plan.digest, abort.plan.digest);
  });

  test("after a lost answer, a retry that failed again is not taken for one that was never sent", async () => {
    set(aborted);
    const { change } = await planned("retry");
    assert.ok(!showsDone(change, now(), "r-1") && !mayBeOverwritten(change, now()));
    set({ abort: null, abortedAt: null });
    assert.ok(showsDone(change, now(), "r-1"));
    set({ ...aborted, abortedAt: "2026-01-01T00:01:00Z" });
    assert.ok(!showsDone(change, now(), "r-1") && mayBeOverwritten(change, now()));
  });

  test("a controller that is gone or half done is never a success", () => {
    for (const [verb, status, kind] of [
      ["promote", { pauseConditions: null }, "running"],
      ["promote", { ...unpaused, currentStepIndex: 4, phase: "Progressing" }, "running"],
      ["promote", aborted, "failed"],
      ["promote", { currentPodHash: "newer", stableRS: "newer", phase: "Healthy" }, "failed"],
      ["promote", { currentStepIndex: 2, pauseConditions: [{ reason: "InconclusiveAnalysisRun" }] }, "failed"],
      ["full", { promoteFull: true }, "running"],
      ["abort", { abort: true, updatedReplicas: 0 }, "running"],
      ["abort", aborted, "running"],
      ["abort", { ...aborted, updatedReplicas: 0, availableReplicas: 3 }, "running"],
      ["retry", { ...aborted, abort: false }, "running"],
      ["resume", { observedGeneration: "0" }, "running"],
    ] satisfies [string, JsonObject, string][]) {
      reset();
      set(status);
      const expected = { after: verb, hash: String(paused.currentPodHash) };
      assert.equal(argoRollout.read(now(), expected).kind, kind, `${verb} ${JSON.stringify(status)}`);
    }
  });

  test("behind a router the weight is the traffic's, on the router's scale", () => {
    set({ canary: { weights: { canary: { weight: 50 } } } });
    const routed = now();
    routed.spec.strategy.canary.trafficRouting = { maxTrafficWeight: 1000 };
    assert.match(argoRollout.read(routed, {}).message, /has 5% of the traffic/);
  });

  test("an analysis is shown without the address of its provider", async () => {
    set(analysis("Error", 'Get "https://metrics.example/?key=hidden": refused'));
    assert.match(await bench.read("rollouts"), /Step analysis errors: Error. Get "\(address\)": refused/);
  });

  test("refusals name the verb that helps", async () => {
    assert.match(await refused("undo checkout --to 41"), /`\/ops rollback checkout --to.41`/);
    assert.match(await refused("abort r-4k7m2qx"), /`\/ops cancel r-4k7m2qx`/);
    assert.match(await refused("resume recommender"), /\/ops promote/);
    assert.match(await refused("undo recommender --to 2"), /has not rolled it out. Revision 2/);
    set(aborted);
    assert.match(await refused("promote recommender"), /\/ops retry/);
    set({ abort: null, abortedAt: null, stableRS: paused.currentPodHash });
    assert.match(await refused("abort recommender"), /\/ops undo/);
  });
});
