// Tests reading Argo CD and Flux objects: what they own, what they revert, and when a sync is done.
import assert from "node:assert/strict";
import { test } from "node:test";
import { website } from "../../demo/gitops/seed.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { ObjectRef } from "../../src/core/kube/kube.ts";
import { appRow } from "../../src/kubernetes/gitops/app-row.ts";
import { ownerClaims } from "../../src/kubernetes/gitops/claimed-owners.ts";
import { deployedBy } from "../../src/kubernetes/gitops/deployed.ts";
import { listsObject, targetCluster } from "../../src/kubernetes/gitops/inventory.ts";
import {
  argoManager,
  argoMayHoldBack,
  contestedFields,
  correctsWithinMs,
} from "../../src/kubernetes/gitops/reverts.ts";
import {
  appRollbackRoute,
  helmRollbackRoute,
  rolloutRollbackRoute,
} from "../../src/kubernetes/gitops/rollback-route.ts";
import { fluxSync } from "../../src/kubernetes/judges/flux-sync.ts";
import { argoSync } from "../../src/kubernetes/judges/gitops.ts";
import { lastAppliedAnnotation } from "../../src/kubernetes/normalise.ts";

const ref = {
  cluster: "production",
  kind: { group: "apps", kind: "Deployment", singular: "deployment" },
  namespace: "shop",
  name: "web",
} as ObjectRef;
const noon = "2026-01-01T12:00:00Z";
const resource = { group: "apps", kind: "Deployment", namespace: "shop", name: "web" };
const argo = (spec: JsonObject = {}, status: JsonObject = {}): JsonObject => ({
  ...website,
  spec: { ...website.spec, ...spec },
  status: {
    sync: { status: "Synced" },
    health: { status: "Healthy" },
    reconciledAt: noon,
    resources: [resource],
    ...status,
  },
});
const flux = (spec: JsonObject = {}, status: JsonObject = {}): JsonObject => ({
  kind: "Kustomization",
  metadata: { generation: 2 },
  spec: { interval: "1m30s", ...spec },
  status: { observedGeneration: 2, conditions: [{ type: "Ready", status: "True" }], ...status },
});

test("a tracking id counts only on the object that it names, and only the app's list proves it", () => {
  const claims = (id: string) =>
    ownerClaims({ metadata: { annotations: { "argocd.argoproj.io/tracking-id": id } } }, ref);
  assert.deepEqual(claims("team_site:apps/Deployment:shop/web"), [{ kind: "argo", namespace: "team", name: "site" }]);
  for (const id of [
    "site:apps/Deployment:shop/other",
    "site:apps/Deployment:lab/web",
    "a --b:apps/Deployment:shop/web",
  ])
    assert.deepEqual(claims(id), []);
  const apps = [
    argo(),
    flux({}, { inventory: { entries: [{ id: "shop_web_apps_Deployment" }] } }),
    argo({}, { resources: [] }),
    argo({ destination: { name: "edge" } }),
  ];
  assert.deepEqual(
    apps.map((app) => listsObject(app, targetCluster([], ref.cluster, app), ref)),
    [true, true, false, false],
  );
});

test("Guarantee (delivery): The bot refuses a change as a GitOps conflict only if the GitOps controller declares, compares and currently reverts that field", () => {
  const fieldsV1 = {
    "f:metadata": { "f:annotations": { [`f:${lastAppliedAnnotation}`]: {} } },
    "f:spec": { "f:paused": {} },
  };
  const contested = (app: JsonObject, manager = argoManager) => {
    const metadata = {
      annotations: { [lastAppliedAnnotation]: '{"spec":{"replicas":1}}' },
      managedFields: [{ manager, fieldsV1 }],
    };
    return contestedFields(app, {
      ref,
      live: { metadata, spec: { replicas: 1, paused: false } },
      after: { spec: { replicas: 3, paused: true } },
    });
  };
  const ignoring = (rule: JsonObject) => contested(argo({ ignoreDifferences: [{ kind: "Deployment", ...rule }] }));
  for (const found of [
    contested(argo()),
    ignoring({ jsonPointers: ["/spec/template"] }),
    ignoring({ name: "other", jsonPointers: ["/spec"] }),
  ])
    assert.deepEqual(found, ["spec.replicas"]);
  for (const found of [
    contested(argo(), "kubectl"),
    ignoring({ jsonPointers: ["/spec/replicas"] }),
    ignoring({ jqPathExpressions: [".a"] }),
  ])
    assert.deepEqual(found, []);

  const within = (app: JsonObject) => correctsWithinMs(app, Date.parse(noon));
  assert.deepEqual(
    [argo(), flux(), { ...flux({ driftDetection: { mode: "enabled" } }), kind: "HelmRelease" }].map(within),
    [0, 90_000, 90_000],
  );
  for (const app of [
    argo({ syncPolicy: { automated: {} } }),
    argo({}, { reconciledAt: "2026-01-01T11:00:00Z" }),
    argo({}, { operationState: { phase: "Failed" } }),
    flux({ suspend: true }),
    { ...flux(), kind: "HelmRelease" },
  ])
    assert.equal(within(app), null);
  assert.ok(argoMayHoldBack({ spec: { syncWindows: [{}] } }, {}, ref.kind));
  assert.ok(
    argoMayHoldBack({}, { data: { "resource.customizations.ignoreDifferences.apps_Deployment": "" } }, ref.kind),
  );
});

test("an earlier, half-done or unhealthy sync is still running", () => {
  const read = (state: JsonObject, status: JsonObject = {}) =>
    argoSync.read(
      argo(
        {},
        {
          operationState: { operation: { info: [{ value: "t" }] }, phase: "Succeeded", finishedAt: noon, ...state },
          ...status,
        },
      ),
      { token: "t" },
    ).kind;
  assert.equal(read({}), "succeeded");
  for (const kind of [
    read({ operation: {} }),
    read({ phase: "Running" }),
    read({ finishedAt: "2026-01-01T12:00:01Z" }),
    read({}, { health: { status: "Degraded" } }),
  ])
    assert.equal(kind, "running");
  const states: JsonObject[] = [
    {},
    { lastHandledReconcileAt: "old" },
    { observedGeneration: 1 },
    { conditions: [{ type: "Ready", status: "False" }] },
  ];
  assert.deepEqual(
    states.map((one) => fluxSync.read(flux({}, { lastHandledReconcileAt: "t", ...one }), { token: "t" }).kind),
    ["succeeded", "running", "running", "failed"],
  );
});

test("a row says why, without the credentials of an address", () => {
  const conditions = [{ type: "ComparisonError", message: "can't fetch https://me:pw@git.example/a?token=x" }];
  assert.equal(appRow(argo({}, { conditions })).why, "can't fetch https://git.example/a");
  assert.equal(
    appRow(argo({}, { sync: { status: "OutOfSync" }, resources: [{ ...resource, status: "OutOfSync" }] })).why,
    "Differs from the source: Deployment web.",
  );
});

test("what is not known about a destination stays open for the policy", () => {
  assert.deepEqual(deployedBy(argo({ destination: { name: "edge" } })), [
    { namespace: "shop", kind: "", name: "", isRemote: true },
  ]);
  assert.deepEqual(deployedBy(flux()), [{ namespace: null, kind: "", name: "" }]);
  assert.deepEqual(
    deployedBy(argo(), "anything").map(({ namespace, name }) => `${namespace}/${name}`),
    ["shop/", "marketing/"],
  );
});

test("a rollback goes through the owner only if the owner made the last change", () => {
  const by = (manager: string, time = noon) => ({
    metadata: {
      annotations: { "meta.helm.sh/release-name": "site", "meta.helm.sh/release-namespace": "shop" },
      managedFields: [{ manager, time, fieldsV1: { "f:spec": { "f:template": {} } } }],
    },
  });
  assert.equal(helmRollbackRoute(by("helm"), ref)?.command, "helm rollback site -n shop --cluster production");
  assert.equal(helmRollbackRoute(by("kubectl-set"), ref)?.command, null);
  const app = argo(
    {},
    {
      history: ["a", "b"].map((revision) => ({
        revision,
        source: website.spec.source,
        deployStartedAt: noon,
        deployedAt: noon,
      })),
    },
  );
  assert.match(appRollbackRoute(by(argoManager), app, ref).command ?? "", /^sync \S+ --to a$/);
  for (const workload of [by("kubectl-set"), by(argoManager, "2026-01-01T11:00:00Z")])
    assert.equal(appRollbackRoute(workload, app, ref).command, null);
  const verbOf = (currentPodHash: string, to?: string) =>
    rolloutRollbackRoute({ status: { stableRS: "a", currentPodHash } }, ref, to).command?.split(" ")[0];
  assert.deepEqual([verbOf("b"), verbOf("a"), verbOf("b", "3")], ["abort", "undo", "undo"]);
});

test("an app that applies a Service or a route contests a switch and a canary", () => {
  const fieldsV1 = { "f:spec": { "f:selector": {}, "f:http": {} } };
  const metadata = { managedFields: [{ manager: argoManager, operation: "Apply", fieldsV1 }] };
  const object = (version: string, weight: number) => ({
    metadata,
    spec: { selector: { version }, http: [{ route: [{ weight }] }] },
  });
  const contested = (after: JsonObject) => contestedFields(argo(), { ref, live: object("v1", 0), after });
  assert.deepEqual(contested(object("v1", 10)), ["spec.http[0].route[0].weight"]);
  assert.deepEqual(contested(object("v2", 0)), ["spec.selector.version"]);
});
