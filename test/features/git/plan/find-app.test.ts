// Tests what the search for a workload's app says if the app is missing, or its parent can't be read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lookUpApp } from "../../../../src/features/git/plan/find-app.ts";
import { application, clusterDown, clustersWith, deployment, refOf, repositoryWith } from "./samples.ts";

const deps = {
  systems: { repositories: () => [repositoryWith()] },
  store: { temporaryChanges: { all: async () => [] } },
};
const lookUp = (objects, options) =>
  lookUpApp(deps, { edits: { object: refOf(deployment(2)), fields: [] }, clusters: clustersWith(objects, options) });
const withMetadata = (object, more) => ({ ...object, metadata: { ...object.metadata, ...more } });
const ofFlux = { labels: { "kustomize.toolkit.fluxcd.io/name": "root" } };

test("an app's parent that can't be read in its own cluster refuses the change", async () => {
  const objects = [deployment(2), withMetadata(application("shop"), ofFlux)];
  assert.equal(await lookUp(objects, { unreadable: "Kustomization" }), clusterDown);
});

test("an Argo CD app counts as missing only if the workload names it, not for a Flux app or a guessed name", async () => {
  const guessed = {
    labels: { "app.kubernetes.io/instance": "shop" },
    managedFields: [{ manager: "argocd-controller" }],
  };
  assert.equal(await lookUp([deployment(2)]), "unlisted");
  for (const metadata of [ofFlux, guessed]) assert.equal(await lookUp([withMetadata(deployment(2), metadata)]), null);
});
