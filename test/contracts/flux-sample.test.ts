// Runs the Flux contract against the fake controllers.
import { join } from "node:path";
import { test } from "node:test";
import { fluxRound, sourceRound } from "../../demo/gitops/flux.ts";
import type { Revision } from "../../demo/gitops/flux-seed.ts";
import { definition, definitions } from "../../demo/gitops/seed.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { generatedChartName } from "../../src/kubernetes/gitops/flux-source.ts";
import { oneApproval } from "../support/chat.ts";
import { helmRound, repeatRounds } from "../support/fake-helm-controller.ts";
import { grantPrinted, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { fluxContract, fluxNamespaces, fluxObject, fluxSurroundings } from "./flux.ts";

const copy = (value: unknown) => JSON.parse(JSON.stringify(value));

test("the fake Flux", async (t) => {
  const place = await startLinkedTestEnv(t, {
    config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000 }\n`,
  });
  const { objects } = place.cluster;
  const ofHelm = ["HelmRepository", "HelmChart"].map((kind) => definition("source.toolkit.fluxcd.io", "v1", kind));
  for (const object of [...definitions, ...ofHelm, ...fluxSurroundings]) objects.put(copy(object));
  await grantPrinted(place.cluster, place.configFile, ["--namespaces", fluxNamespaces.join()]);
  const kubeconfig = join(place.directory, "flux.kubeconfig");
  place.cluster.kubeconfig("admin", kubeconfig);
  const [gitUrl, helmUrl] = ["https://git.acme.example/fleet.git", "https://charts.acme.example"];
  const [commits, versions]: [Revision[], Revision[]] = [[], []];
  const remotes = { [gitUrl]: commits, [helmUrl]: versions };
  let error: string | null = null;
  const stop = await repeatRounds(t, kubeconfig, async (world) => {
    for (const kind of ["GitRepository", "HelmRepository", "HelmChart"])
      await sourceRound(world, "flux-system", kind, remotes);
    await fluxRound(world, "teams", remotes);
    await helmRound(world, "teams", error);
  });
  await place.startBot({ pace: noRateLimit });
  await fluxContract(t, {
    place,
    gitUrl,
    helmUrl,
    commit(deployments) {
      const hash = String(commits.length + 1).repeat(40);
      commits.push({ revision: `main@sha1:${hash}`, deployments });
      return hash;
    },
    publish: (_chart, revision) => versions.push({ revision, deployments: {} }),
    failUpgrades: (why) => {
      error = why;
    },
    put(object) {
      objects.put(copy(object));
      // The real helm-controller creates this itself.
      const chart = generatedChartName(object);
      const spec = mapAt(object, "spec", "chart", "spec");
      if (chart !== null) objects.put(copy(fluxObject(chart.kind, `${chart.namespace}/${chart.name}`, spec)));
    },
    edit: (kind, namespace, name, patch) => objects.edit({ kind, namespace, name }, copy(patch)),
    get: async (kind, namespace, name) => copy(objects.get({ kind, namespace, name })),
  }).finally(stop);
});
