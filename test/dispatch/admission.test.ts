// Tests which writes the admission webhook allows for a canary, a withdrawn sync and a Rollout's status.
import assert from "node:assert/strict";
import { test } from "node:test";
import { galleryRoute } from "../../demo/cluster/seed/storefront.ts";
import { statusPatchChange } from "../../src/changes/drafts/change.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { fullName, type ObjectRef, requestAnnotation } from "../../src/core/kube/kube.ts";
import type { Admission } from "../../src/dispatch/admission/write.ts";
import { isAdmitted } from "../../src/dispatch/admission.ts";
import { routeSplit } from "../../src/kubernetes/routes.ts";

const id = "r-4k7m2qx";
const kind = { group: "acme.example", version: "v1", resource: "things", namespaced: true };
const object = { cluster: "production", kind, namespace: "storefront", name: "gallery", uid: "" } as ObjectRef;

function admits(
  {
    state = "verifying",
    changes = [] as object[],
    temporary = {},
    goals = [] as object[],
    isRecorded = true,
    execution = { steps: [] } as object,
  },
  write: Partial<Admission>,
) {
  const store = {
    requests: { get: async () => ({ id, state, execution, plan: { digest: "d", changes, goals } }) },
    audit: { list: async () => (isRecorded ? [{ digest: "d", outcome: "ok" }] : []) },
    temporaryChanges: { get: async () => temporary },
  };
  const deps = { store, config: { clusters: [] } } as unknown as Parameters<typeof isAdmitted>[0];
  const usual = { claim: id, operation: "UPDATE", subresource: "", before: null, after: null };
  return isAdmitted(deps, { ...object, ...kind, ...usual, ...write });
}

test("Guarantee (delivery): The admission webhook admits a canary's next step and its rollback, and no other change to the route", async () => {
  const to = "gallery/v2";
  const route = (percent: number, more = {}) => galleryRoute("gallery", percent, more);
  const running = {
    object,
    canary: { to },
    field: ["spec", "http"],
    ending: null,
    outcome: null,
    before: routeSplit(route(0), to),
    course: { next: routeSplit(route(25), to) },
  };
  const undoing = { ...running, ending: {}, isUndoing: true };
  for (const [temporary, other, claim, percent] of [
    [running, undoing, id, 25],
    [undoing, running, `undo-${id}`, 0],
  ] as const) {
    const write = { claim, before: route(10), after: route(percent) };
    assert.equal(await admits({ temporary }, write), true);
    assert.equal(await admits({ temporary: other }, write), false);
    for (const wrong of [
      { after: route(100) },
      { after: route(percent, { timeout: "1s" }) },
      { after: null },
      { name: "other" },
    ])
      assert.equal(await admits({ temporary }, { ...write, ...wrong }), false);
  }
});

test("the webhook admits the promotion of one step, but not a full one in its place", async () => {
  const rollout = (more: JsonObject) => ({ metadata: { name: "gallery" }, status: { phase: "Paused", ...more } });
  const before = rollout({ pauseConditions: [{ reason: "CanaryPauseStep" }] });
  const changes = [
    { ...statusPatchChange({ ref: object, object: before }, { pauseConditions: null }), after: rollout({}) },
  ];
  const asked = (after: JsonObject) =>
    admits({ state: "executing", changes }, { subresource: "status", before, after });
  assert.deepEqual([await asked(rollout({})), await asked(rollout({ promoteFull: true }))], [true, false]);
});

test("the webhook admits the address and port that the server picks for a Service, but no other than a chosen one", async () => {
  const service = (spec: JsonObject) => ({ apiVersion: "v1", kind: "Service", spec });
  const picked = (clusterIP: string, nodePort: number) =>
    service({ clusterIP, clusterIPs: [clusterIP], ports: [{ port: 80, nodePort }] });
  const asked = (spec: JsonObject) => {
    const call = { path: "", body: service(spec) };
    const changes = [
      { kind: "object", object, operation: "create", call, before: null, after: picked("10.0.0.0", 30_000) },
    ];
    return admits({ state: "executing", changes }, { operation: "CREATE", after: picked("10.0.0.7", 30_007) });
  };
  assert.equal(await asked({ ports: [{ port: 80 }] }), true);
  assert.equal(await asked({ ports: [{ port: 80, nodePort: 30_000 }] }), false);
  assert.equal(await asked({ clusterIP: "10.0.0.0" }), false);
});

test("the webhook admits the withdrawal of a request's own sync, after its audit event, and nothing beside it", async () => {
  const ended = {
    state: "superseded",
    goals: [{ kind: "status", object, judge: "argo-cd-sync", expected: { token: id } }],
  };
  const syncing = (value: string) => ({ spec: {}, operation: { info: [{ name: requestAnnotation, value }] } });
  const write = { claim: `stop-${id}`, before: syncing(id), after: { spec: {} } };
  assert.equal(await admits(ended, write), true);
  assert.equal(await admits({ ...ended, isRecorded: false }, write), false);
  for (const wrong of [{ before: syncing("r-another") }, { after: { spec: { project: "other" } } }, { name: "other" }])
    assert.equal(await admits(ended, { ...write, ...wrong }), false);
});

test("Guarantee (git): The admission webhook admits the stored sync of a commit, and no other change to the app", async () => {
  const operation = { sync: { revision: "a".repeat(40) } };
  const execution = { commit: { syncs: [{ app: object, operation }] } };
  const before = { kind: "Application", spec: { project: "shop" } };
  const write = { before, after: { ...before, operation } };
  const temporary = { ending: {} };
  assert.equal(await admits({ execution, temporary }, write), true);
  assert.equal(await admits({ temporary }, write), false);
  for (const wrong of [
    { after: { ...before, operation: { sync: { revision: "main" } } } },
    { after: { ...write.after, spec: { project: "other" } } },
    { before: { ...before, operation: { sync: {} } } },
    { name: "other" },
  ])
    assert.equal(await admits({ execution, temporary }, { ...write, ...wrong }), false);
});

test("Guarantee (execution): The admission webhook admits the recorded restart of a ConfigMap's user, and no other change to it", async () => {
  const workload = (restartedAt?: string, more = {}) => {
    const metadata = restartedAt && { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": restartedAt } } };
    return { kind: "Deployment", spec: { template: { ...metadata, spec: { hostPID: false, ...more } } } };
  };
  const planned = (effect: string, restart: object) => ({
    goals: [{ kind: "commit", afterwards: [{ kind: "config", users: [{ object: named, effect }] }] }],
    execution: { restarts: [{ object: fullName(named), isDone: false, ...restart }] },
    temporary: { ending: {} },
  });
  const named = { ...object, kind: { ...object.kind, kind: "Thing" } };
  const write = { before: workload(), after: workload("2026-01-01T00:00:00Z") };
  assert.equal(await admits(planned("restart", {}), write), true);
  for (const other of [planned("files", {}), planned("restart", { isDone: true }), planned("restart", { object: "" })])
    assert.equal(await admits(other, write), false);
  for (const wrong of [
    { after: workload("2026-01-01T00:00:00Z", { hostPID: true }) },
    { after: null },
    { before: null },
    { subresource: "status" },
    { name: "other" },
  ])
    assert.equal(await admits(planned("restart", {}), { ...write, ...wrong }), false);
});
