// Tests `rollback` on an Argo Rollout.

import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../demo/cluster/json.ts";
import { releaseOf, rollout, seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { appRights, definitions, surroundings } from "../../demo/gitops/seed.ts";
import { lastAppliedAnnotation } from "../../src/kubernetes/normalise.ts";
import { until } from "../cluster/until.ts";
import { fluxObject } from "../contracts/flux.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { eventually } from "../support/held-apps.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("rollback aborts a Rollout in the middle of an update, and undoes it afterwards", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { objects } = testEnv.cluster;
  seedRollouts(objects);
  await testEnv.startBot({ pace: noRateLimit });
  await until({ what: "the first pause", withinMs: 60_000 }, async () =>
    at(objects.get({ kind: "Rollout", namespace: "releases", name: "recommender" }), "status", "pauseConditions"),
  );
  assert.match(await requestAndComplete(testEnv, ana, "rollback recommender"), /Rollback of recommender by abort/);
  assert.match(
    await sendCommand(testEnv, ana, "rollback releases/rollout/recommender"),
    /Rollback of recommender by undo/,
  );
});

test("the undo of a Rollout suspends the Flux app that would revert it", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { objects } = testEnv.cluster;
  seedRollouts(objects);
  const inventory = { entries: [{ id: "releases_ranker_argoproj.io_Rollout" }] };
  const app = fluxObject("Kustomization", "argocd/ranker", {});
  for (const object of [...definitions, ...surroundings, ...appRights("countersign:bots", ["patch"])])
    objects.put(object);
  objects.put({ ...app, status: { inventory } });

  const where = { kind: "Rollout", namespace: "releases", name: "ranker" };
  const labels = { "kustomize.toolkit.fluxcd.io/name": "ranker", "kustomize.toolkit.fluxcd.io/namespace": "argocd" };
  for (const tag of ["v1", "v2"]) {
    const manifest = rollout("ranker", { strategy: { canary: {} }, template: releaseOf("ranker", tag) });
    const annotations = { [lastAppliedAnnotation]: JSON.stringify(manifest) };
    const metadata = { name: "ranker", namespace: "releases", labels, annotations };
    if (tag === "v1") objects.put({ ...manifest, metadata }, "kustomize-controller");
    else objects.edit(where, { ...manifest, metadata }, "kustomize-controller");
    await eventually(`${tag} is stable`, () => {
      const { status, metadata: { generation } = {} } = Object(objects.get(where));
      return status?.phase === "Healthy" && status.observedGeneration === String(generation);
    });
  }

  await testEnv.startBot({ pace: noRateLimit });
  assert.match(await requestAndComplete(testEnv, ana, "rollback releases/rollout/ranker"), /by undo.*and suspend Flux/);
  assert.equal(
    at(objects.get({ kind: "Kustomization", namespace: "argocd", name: "ranker" }), "spec", "suspend"),
    true,
  );
});
