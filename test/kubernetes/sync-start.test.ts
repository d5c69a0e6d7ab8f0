// Tests which writes of a GitOps app make its controller sync, and which of those syncs prune.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startsPruningSync, startsSync } from "../../src/kubernetes/gitops/sync-start.ts";

const argo = { apiVersion: "argoproj.io/v1alpha1", kind: "Application" };
const syncing = (prune: boolean) => ({ ...argo, operation: { sync: { prune } } });
const flux = (spec = {}) => ({ apiVersion: "kustomize.toolkit.fluxcd.io/v1", kind: "Kustomization", spec });
const pruning = flux({ prune: true });
const suspended = flux({ prune: true, suspend: true });

const set = { ...argo, kind: "ApplicationSet" };
const ignoring = { ...set, spec: { ignoreApplicationDifferences: [{ jsonPointers: ["/spec/syncPolicy"] }] } };

const annotated = (app: object, key: string) => ({ ...app, metadata: { annotations: { [key]: "true" } } });
const requested = (app: object) => annotated(app, "reconcile.fluxcd.io/requestedAt");

for (const [what, before, after, starts] of [
  ["a new operation", argo, syncing(false), "a sync"],
  ["a new operation with prune", argo, syncing(true), "a pruning sync"],
  ["a note on an app that is syncing", syncing(true), annotated(syncing(true), "note"), "no sync"],
  ["the removal of an operation", syncing(true), argo, "no sync"],
  ["an operation on an app of Flux", flux(), { ...flux(), operation: {} }, "no sync"],
  ["a request to Flux", flux(), requested(flux()), "a sync"],
  ["a request to a suspended app", suspended, requested(suspended), "no sync"],
  ["the end of a suspension", suspended, pruning, "a pruning sync"],
  ["a note on an app that prunes", pruning, annotated(pruning, "note"), "no sync"],
  ["an ApplicationSet that ignores less", ignoring, set, "a sync"],
  ["an ApplicationSet that ignores more", set, ignoring, "no sync"],
  ["a refresh of an ApplicationSet", set, annotated(set, "argocd.argoproj.io/application-set-refresh"), "a sync"],
  ["a note on an ApplicationSet", ignoring, annotated(ignoring, "note"), "no sync"],
] as const)
  test(`${what} starts ${starts}`, () => {
    assert.equal(startsSync({ before, after }), starts !== "no sync");
    assert.equal(startsPruningSync({ before, after }), starts === "a pruning sync");
  });
