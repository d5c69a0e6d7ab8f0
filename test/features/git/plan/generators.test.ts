// Tests which sources are read for a Flux app that an ArtifactGenerator feeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal, refuse } from "../../../../src/core/refusal.ts";
import { readSources } from "../../../../src/features/git/plan/generators.ts";
import { clusterDown } from "./samples.ts";

const kinds = [
  { group: "source.extensions.fluxcd.io", resource: "artifactgenerators", kind: "ArtifactGenerator" },
  { group: "source.toolkit.fluxcd.io", kind: "GitRepository", namespaced: true },
];
const generator = (name: string, namespace: string) => ({
  metadata: { name, namespace },
  spec: {
    sources: ["used", "unused"].map((alias) => ({ alias, kind: "GitRepository", name: alias })),
    artifacts: [{ name: "apps", copy: [{ from: "@used/**", to: "@artifact/" }] }],
  },
  status: { inventory: [{ name: "apps", namespace }] },
});

async function namesFor(kind: string, listed: object) {
  const cluster = {
    info: { name: "prod" },
    kinds: async () => kinds,
    list: async () => listed,
    read: async ({ name }: { readonly name: string }) => ({ metadata: { name } }),
  };
  const clusters = { get: () => cluster, as: () => clusters };
  const object = { metadata: { namespace: "flux" }, spec: { sourceRef: { kind, name: "apps" } } };
  const sources = await readSources(clusters as never, { object, ref: { cluster: "prod" } } as never);
  return isRefusal(sources) ? sources : sources.map(({ ref }) => ref.name);
}

test("an ExternalArtifact leads to its own generator, and to the sources that are copied for it", async () => {
  const items = [generator("elsewhere", "other"), generator("fleet", "flux")];
  assert.deepEqual(await namesFor("ExternalArtifact", { items }), ["used", "fleet"]);
});

test("generators are listed only for an ExternalArtifact, and only a missing right counts as none", async () => {
  assert.deepEqual(await namesFor("GitRepository", clusterDown), ["apps"]);
  assert.equal(await namesFor("ExternalArtifact", clusterDown), clusterDown);
  assert.deepEqual(await namesFor("ExternalArtifact", refuse("cluster-forbids", "No.", "")), []);
});
