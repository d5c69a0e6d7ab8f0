// Tests that a change is still watched and judged while the pull request of its undo is open, so that its harm can end.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ChangeVerdict } from "../../../src/core/records/after-change.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { recordCheck } from "../../../src/dispatch/after-change/record.ts";
import { undoChecks } from "../../../src/dispatch/auto-undo/as-approved.ts";
import { stopEarlierWatches } from "../../../src/dispatch/execute/execute.ts";
import type { ExecutionContext } from "../../../src/dispatch/handling.ts";
import { workloadStateOf } from "../../../src/kubernetes/workload-state.ts";
import { verifying } from "../../approvals/fixtures.ts";
import { codeOf, makePlan, minute, start } from "../../approvals/make.ts";
import { current, depsOn, insert, sharedStore } from "../on-store.ts";
import { scriptedObject } from "../scripted-object.ts";

const store = await sharedStore();
const deps = depsOn(store);
const workload = { kind: "Deployment", metadata: { uid: "u1" }, spec: { replicas: 3 } };
const landed = { id: "c1", url: "", at: start, isExact: false };

const verdict = (kind: ChangeVerdict["kind"]): ChangeVerdict => ({
  kind,
  says: kind,
  brief: kind,
  isOnCard: true,
  servers: [],
  isChangedSince: false,
  at: start,
});

/** A change that made things worse, and its undo by pull request. */
async function staged(commit: object) {
  const base = verifying();
  const pullRequest = { kind: "commit", delivery: "pullRequest", repository: "acme/deploy", branch: "main" };
  const parts = { files: [], apps: [], objects: makePlan("undo").changes, waiting: { commits: [], objects: [] } };
  const plan = { ...base.plan, changes: [{ ...pullRequest, ...parts }] };
  const stored = await insert(store, { ...base, plan, execution: { ...base.execution, commit } } as Request);
  const change = await insert(store, {
    ...base,
    plan: { ...base.plan, undoIfWorse: { digest: base.plan.digest, risks: [] } as never },
    afterChange: { windowMs: minute, workloads: [], verdict: verdict("worse") },
    autoUndo: { state: "requested", by: stored.id, says: "" },
  });
  const undoes = { request: change.id, met: null, left: workloadStateOf(workload), why: "", until: start + minute };
  return { change, undo: { ...stored, undoes } };
}

test("an undo ends the watch of its change only with its merge", async () => {
  for (const [commit, state] of [
    [{}, "verifying"],
    [{ landed }, "superseded"],
  ] as const) {
    const { change, undo } = await staged(commit);
    await stopEarlierWatches({ deps, watchers: new Map() } as unknown as ExecutionContext, undo);
    assert.equal((await current(store, change)).state, state);
  }
});

test("Guarantee (git): The pull request of an undo is not merged once the harm is over", async () => {
  const { change, undo } = await staged({});
  const { clusters } = scriptedObject({ reads: [workload] });
  const planned = { plan: change.plan, ports: {} as never };
  const beforeMerge = async () => codeOf(await undoChecks.checkPlan({ deps, clusters } as never, undo.undoes, planned));
  assert.equal(await beforeMerge(), "not refused");
  await recordCheck(deps, change, { verdict: verdict("same") });
  assert.equal(await beforeMerge(), "no-exact-undo");
});
