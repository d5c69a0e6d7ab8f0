// Tests when an app of Argo CD or Flux counts as having synced a commit, or as having failed to.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { argoState, fluxState } from "../../../src/features/git/run/app-state.ts";

const [old, own, later] = ["a".repeat(40), "b".repeat(40), "c".repeat(40)];
const contains = async (revision: string) => revision !== "" && [own, later].some((one) => one.startsWith(revision));

const spec = { source: { chart: "shop", helm: { values: "new" } } };
const compared = (status: string, ...revisions: string[]) => ({ sync: { status, revisions } });
const failedAt = (syncResult: JsonObject) => ({ operationState: { phase: "Failed", syncResult } });

test("Guarantee (git): An Argo CD app is synced only at a revision with the commit, and an older failure fails nothing", async () => {
  const cases: readonly (readonly [readonly boolean[], JsonObject, string])[] = [
    [[true], compared("Synced", old), "behind"],
    [[true], compared("OutOfSync", own), "behind"],
    [[true], compared("Synced", later), "synced"],
    [[true], { ...compared("OutOfSync", own), history: [{ revision: own }] }, "synced"],
    [[true], { ...compared("Synced", own), operationState: { phase: "Running" } }, "syncing"],
    [[true], failedAt({ revision: old }), "behind"],
    [[true], { ...compared("Synced", own), ...failedAt({ revision: own }) }, "failed"],
    [[false, true], compared("Synced", own, old), "behind"],
    [[false, true], compared("Synced", "1.2.3", own), "synced"],
    [[true, true], compared("Synced", own, old), "behind"],
    [[false], failedAt({ source: { chart: "shop" } }), "behind"],
    [[false], failedAt(spec), "failed"],
    [[false], compared("Synced", "1.2.3"), "synced"],
  ];
  for (const [follows, status, expected] of cases) {
    const { kind } = await argoState({ kind: "Application", spec, status }, { follows, contains, token: "r-4k7m2qx" });
    assert.equal(kind, expected, JSON.stringify([follows, status]));
  }
});

const ready = (status: string, reason = "", observedGeneration = 2) => ({
  observedGeneration,
  conditions: [{ type: "Ready", status, reason }],
});
const fetched = (commit: string) => ({ status: { artifact: { revision: `main@sha1:${commit}` } } });
const tried = (commit: string) => ({ lastAttemptedRevision: `main@sha1:${commit}` });
const chart = (commit: string) => ({ lastAttemptedRevision: `1.2.3+${commit.slice(0, 12)}.2` });

test("Guarantee (git): A Flux app is synced only at a revision with the commit, and an older failure fails nothing", async () => {
  const cases: readonly (readonly [string, JsonObject | null, JsonObject, string])[] = [
    ["Kustomization", fetched(own), { ...ready("True"), lastAppliedRevision: `main@sha1:${old}` }, "behind"],
    ["Kustomization", fetched(own), { ...ready("True"), lastAppliedRevision: `main/${own}` }, "synced"],
    ["Kustomization", fetched(own), { ...ready("False"), ...tried(old) }, "behind"],
    ["Kustomization", fetched(own), { ...ready("False", "DependencyNotReady"), ...tried(own) }, "behind"],
    ["Kustomization", fetched(own), { ...ready("False"), ...tried(own) }, "failed"],
    ["HelmRelease", fetched(own), { ...ready("True"), ...chart(old) }, "behind"],
    ["HelmRelease", fetched(own), { ...ready("True"), ...chart(own) }, "synced"],
    ["HelmRelease", fetched(own), { ...ready("False"), ...chart(own) }, "failed"],
    ["HelmRelease", null, ready("True", "", 1), "behind"],
    ["HelmRelease", null, ready("False", "", 1), "behind"],
    ["HelmRelease", null, ready("True"), "synced"],
    ["HelmRelease", null, ready("False"), "failed"],
  ];
  for (const [kind, source, status, expected] of cases) {
    const app = { kind, metadata: { generation: 2 }, status };
    const state = await fluxState(app, { source, isChanged: source === null, contains });
    assert.equal(state.kind, expected, JSON.stringify(app));
  }
});
