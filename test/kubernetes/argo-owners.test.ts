// Tests how Argo CD's label tracking, several sources, ApplicationSets and parent apps are read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { website } from "../../demo/gitops/seed.ts";
import { cataloguedRisks } from "../../src/approvals/risks/catalogued.ts";
import { at, type JsonObject, mapAt } from "../../src/core/json/json.ts";
import type { Call, ObjectRef } from "../../src/core/kube/kube.ts";
import type { Cluster, Clusters } from "../../src/core/ports/clusters.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { planScope } from "../../src/dispatch/plan/question.ts";
import { suspension } from "../../src/kubernetes/gitops/app.ts";
import { appSetIgnores, parentUndoes, withoutAutomated } from "../../src/kubernetes/gitops/argo-owners.ts";
import { ownerClaims } from "../../src/kubernetes/gitops/claimed-owners.ts";
import { formatOperation, withoutLastOperation } from "../../src/kubernetes/gitops/operation.ts";
import { argoTermination } from "../../src/kubernetes/judges/argo-termination.ts";
import { provenOwner } from "../../src/kubernetes/live/owners.ts";
import { normalizeObject } from "../../src/kubernetes/normalise.ts";
import { ownershipFacts } from "../../src/kubernetes/ownership.ts";

const workload = {
  cluster: "production",
  kind: { group: "apps", kind: "Deployment" },
  namespace: "shop",
  name: "web",
} as ObjectRef;
const application = {
  ...workload,
  kind: { group: "argoproj.io", kind: "Application", resource: "applications", singular: "application" },
  uid: "",
} as ObjectRef;
const labelled = (manager: string, labels: JsonObject) => ({ metadata: { labels, managedFields: [{ manager }] } });

test("a tracking label counts only on an object that Argo CD has applied", () => {
  const labels = { "app.kubernetes.io/instance": "team_site" };
  const seen = (manager: string) => [
    ownerClaims(labelled(manager, labels), workload).map(({ namespace, name }) => `${namespace}/${name}`),
    ownershipFacts(labelled(manager, labels), "web", { autoscalers: [], disruptionBudgets: [] }).map(
      ({ kind }) => kind,
    ),
  ];
  assert.deepEqual(seen("argocd-controller"), [["team/site"], ["gitops-owns"]]);
  assert.deepEqual(seen("argocd-application-controller"), [["team/site"], ["gitops-owns"]]);
  assert.deepEqual(seen("helm"), [[], []]);
});

test("with a custom label key the owner is the app that lists the object, whatever Helm's label says", async () => {
  const listing = (name: string, listed: string) => ({
    ...website,
    metadata: { name, namespace: "argocd" },
    status: { resources: [{ group: "apps", kind: "Deployment", namespace: "shop", name: listed }] },
  });
  const apps: Record<string, JsonObject> = { release: listing("release", "other"), site: listing("site", "web") };
  const cluster = {
    info: { name: "production" },
    kinds: async () => [application.kind],
    read: async ({ name }: ObjectRef) => apps[name] ?? null,
    list: async () => ({ items: [] }),
  } as unknown as Cluster;
  const object = labelled("argocd-controller", { "app.kubernetes.io/instance": "release", "acme.example/app": "site" });
  const clusters = { all: () => [cluster.info], get: () => cluster } as unknown as Clusters;
  const owner = await provenOwner(clusters, ownerClaims(object, workload)[0] ?? assert.fail("a claim"), workload);
  assert.equal(isRefusal(owner) ? owner.message : owner?.ref.name, "site");
});

test("a rule of an ApplicationSet counts only if it covers the automatic sync of this app", () => {
  const ignores = (rule: JsonObject, field = suspension(website).field) =>
    appSetIgnores({ spec: { ignoreApplicationDifferences: [rule] } }, "site", field);
  const onlyEnabled = { jsonPointers: ["/spec/syncPolicy/automated/enabled"] };
  for (const rule of [
    { jsonPointers: ["/spec/syncPolicy"] },
    { name: "site", jsonPointers: ["/spec/syncPolicy/automated"] },
    { jqPathExpressions: [".spec.syncPolicy"] },
    onlyEnabled,
  ])
    assert.ok(ignores(rule), JSON.stringify(rule));
  for (const rule of [
    {},
    { jsonPointers: ["/spec/source/targetRevision", "/spec/sync", "/spec/syncPolicy/retry", ""] },
    { name: "other", jsonPointers: ["/spec/syncPolicy"] },
    { jqPathExpressions: ['.spec.sources[] | select(.ref == "values")'] },
  ])
    assert.ok(!ignores(rule), JSON.stringify(rule));
  assert.ok(!ignores(onlyEnabled, withoutAutomated.field));
});

test("a parent undoes a suspension only if it heals itself, and Git has the field", () => {
  const parent = (spec: JsonObject = {}) => ({ ...website, spec: { ...website.spec, ...spec } });
  const enabled = parent({ syncPolicy: { automated: { enabled: true } } });
  const ignoring = (rule: JsonObject) => parent({ ignoreDifferences: [{ group: "*", kind: "Application", ...rule }] });
  const byManager = ignoring({ managedFieldsManagers: ["countersign"] });
  const cases = [
    [true, parent(), website, withoutAutomated],
    [false, parent(), website, suspension(website)],
    [true, parent(), enabled, suspension(website)],
    [false, parent({ syncPolicy: { automated: {} } }), website, withoutAutomated],
    [false, ignoring({ jsonPointers: ["/spec/syncPolicy/automated"] }), website, withoutAutomated],
    [true, ignoring({ name: "other", jsonPointers: ["/spec"] }), website, withoutAutomated],
    [false, byManager, enabled, suspension(website)],
    [true, byManager, website, withoutAutomated],
  ] as const;
  assert.deepEqual(
    cases.map(([, ...args]) => parentUndoes(...args)),
    cases.map(([undoes]) => undoes),
  );
});

test("a sync repeats the sources that Argo CD 2.14 needs for $values, and the plan does not show them", () => {
  const sources = [{ chart: "web", helm: { values: "password: hunter2" } }, { ref: "values" }];
  const [before, operation] = [{ kind: "Application", spec: { sources } }, { sync: { revisions: ["1.0.0", "a"] } }];
  const call = { contentType: "application/merge-patch+json", body: { operation } } as unknown as Call;
  const sent = mapAt(withoutLastOperation({ object: application, call, before }).body, "operation");
  assert.deepEqual(at(sent, "sync", "sources"), sources);
  assert.deepEqual(normalizeObject({ ...before, operation: sent }).operation, operation);
  const other = { sync: { sources: [{ chart: "other" }] } };
  assert.deepEqual(normalizeObject({ ...before, operation: other }).operation, other);
});

test("an operation is put in words only if the words say all that it does", () => {
  assert.equal(formatOperation({ info: [], sync: { revisions: ["1.0.0", "a".repeat(40)] } }), "sync to 1.0.0,aaaaaaa");
  for (const more of [{ prune: true }, { manifests: ["{}"] }, { source: {} }, { resources: [] }])
    assert.equal(formatOperation({ sync: { revision: "a", ...more } }), null);
});

test("a termination is done when that very sync has ended, and not if it succeeded", () => {
  const read = (phase: string, startedAt = "noon", more: JsonObject = {}) =>
    argoTermination.read({ ...more, status: { operationState: { phase, startedAt } } }, { startedAt: "noon" }).kind;
  const busy = { operation: {} };
  assert.deepEqual(
    [
      read("Terminating", "noon", busy),
      read("Running"),
      read("Failed"),
      read("Running", "later", busy),
      read("Succeeded"),
    ],
    ["running", "running", "succeeded", "succeeded", "failed"],
  );
});

test("a suspension shows no new risk, but rules on runs-code still match it", () => {
  const asked = (spec: JsonObject) => {
    const after = { ...website, spec: { ...website.spec, ...spec } };
    const risks = cataloguedRisks({
      object: application,
      operation: "update",
      before: website,
      after,
    } as unknown as PreviewedChange);
    const question = planScope({ changes: [], risks }, { environmentOf: () => "", clustersOf: () => [] });
    return [risks[0]?.isKnown, question.newRisks ?? question.risks];
  };
  const syncPolicy = { ...website.spec.syncPolicy, automated: { selfHeal: true, enabled: false } };
  assert.deepEqual(asked({ syncPolicy }), [true, ["runs-code"]]);
  assert.deepEqual(asked({ syncPolicy, project: "other" }), [undefined, ["runs-code"]]);
});
