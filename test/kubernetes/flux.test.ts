// Tests reading Flux's objects: when a sync is over, and which apps a source feeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { appsFedBy, withChildren } from "../../src/kubernetes/gitops/flux-source.ts";
import { fluxFetch } from "../../src/kubernetes/judges/flux.ts";
import { fluxSync } from "../../src/kubernetes/judges/flux-sync.ts";

const [before, token, later] = ["2026-03-01T09:00:00Z", "2026-03-01T12:00:00.700Z", "2026-03-01T12:00:00Z"];
const condition = (type: string, status: string, reason: string, lastTransitionTime = later, message = "boom") => ({
  type,
  status,
  reason,
  message,
  lastTransitionTime,
});

function judged(
  kind: string,
  conditions: readonly JsonObject[],
  status: JsonObject = {},
  spec: JsonObject = {},
): string {
  const handled = { lastHandledReconcileAt: token, lastHandledResetAt: token };
  const read = fluxSync.read({ kind, spec, status: { ...handled, conditions, ...status } }, { token });
  return `${read.kind}: ${read.message}`;
}

test("a sync goes on while Flux waits or has retries left", () => {
  const retrying = condition("Reconciling", "True", "ProgressingWithRetry");
  for (const reason of ["DependencyNotReady", "SourceNotReady", "HealthCheckCanceled"])
    assert.match(judged("HelmRelease", [condition("Ready", "False", reason)]), /^running: Flux is waiting/);
  const artifact = (message: string) =>
    judged("Kustomization", [condition("Ready", "False", "ArtifactFailed", later, message)]);
  assert.match(artifact("Source artifact not found, retrying in 30s"), /^running/);
  assert.match(artifact("kustomization path not found"), /^failed/);
  assert.match(judged("HelmRelease", [condition("Ready", "False", "RollbackSucceeded"), retrying]), /^running/);
  assert.match(judged("HelmRelease", [condition("Ready", "False", "ValuesError"), retrying]), /^failed/);
  assert.match(judged("Kustomization", [condition("Ready", "False", "BuildFailed"), retrying]), /^failed/);
});

test("Guarantee (delivery): An error that a Flux release had before a sync is not reported as that sync's failure", () => {
  const stalled = (readyAt: string, releasedAt = readyAt) => [
    condition("Stalled", "True", "RetriesExceeded"),
    condition("Ready", "False", "UpgradeFailed", readyAt),
    condition("Released", "False", "UpgradeFailed", releasedAt),
  ];
  const history = [{ lastDeployed: before }];
  assert.match(judged("HelmRelease", stalled(before), { lastHandledReconcileAt: "other" }), /^running/);
  for (const said of [
    judged("HelmRelease", stalled(before)),
    judged("HelmRelease", stalled(later), { lastHandledResetAt: "" }),
    judged("HelmRelease", stalled(later, before), { history }, { dependsOn: [{ name: "database" }] }),
  ])
    assert.match(said, /^failed: Flux reports no new attempt.*from before this sync: boom/);
  assert.equal(judged("HelmRelease", stalled(later, before), { history }), "failed: The sync failed: boom");
});

test("a fetch is over when this request or a later one is handled", () => {
  const read = (asked: string, lastHandledReconcileAt: string, ready: string) => {
    const metadata = { annotations: { "reconcile.fluxcd.io/requestedAt": asked } };
    const status = { lastHandledReconcileAt, conditions: [condition("Ready", ready, "")] };
    return fluxFetch.read({ metadata, status }, { token }).kind;
  };
  assert.deepEqual(
    [read(token, "old", "False"), read(token, "old", "True"), read(token, token, "Unknown"), read("", "", "True")],
    Array(4).fill("running"),
  );
  assert.deepEqual([read("push", "push", "True"), read(token, token, "False")], ["succeeded", "failed"]);
});

test("a source feeds apps in any namespace, also through charts, includes and children", () => {
  const one = (kind: string, path: string, spec: JsonObject, children: readonly string[] = []): JsonObject => {
    const [namespace = "", name = ""] = path.split("/");
    const entries = children.map((child) => ({ id: `a_${child}_kustomize.toolkit.fluxcd.io_Kustomization` }));
    return { kind, metadata: { namespace, name }, spec, status: { inventory: { entries } } };
  };
  const sourceRef = { kind: "GitRepository", name: "fleet" };
  const fleet = one("GitRepository", "a/fleet", {});
  const all = [
    one("HelmRelease", "a/by-chart", { chartRef: { kind: "HelmChart", name: "chart" } }),
    one("HelmChart", "a/chart", { sourceRef }),
    one("HelmRelease", "b/by-template", { chart: { spec: { sourceRef: { ...sourceRef, namespace: "a" } } } }),
    one("Kustomization", "a/by-include", { sourceRef: { ...sourceRef, name: "outer" } }, ["child", "missing"]),
    one("GitRepository", "a/outer", { include: [{ repository: { name: "fleet" } }] }),
    one("Kustomization", "a/by-generator", { sourceRef: { kind: "ExternalArtifact", name: "part" } }),
    one("Kustomization", "b/namesake", { sourceRef }),
    one("Kustomization", "a/child", { sourceRef: { ...sourceRef, kind: "Bucket" } }),
    one("Kustomization", "a/suspended", { sourceRef, suspend: true }),
  ];
  const { apps, unread } = withChildren(appsFedBy([fleet], all), all);
  assert.deepEqual(
    apps.map((app) => textAt(app, "metadata", "name")),
    ["by-chart", "by-template", "by-include", "by-generator", "child"],
  );
  assert.deepEqual(unread, ["Kustomization a/missing"]);
});
