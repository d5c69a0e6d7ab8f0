// Runs the Argo CD contract against the demo's fake controller.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { definitions, revisions, surroundings, website } from "../../demo/gitops/seed.ts";
import { oneApproval } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { printedRights, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { ana } from "../support/test-env.ts";
import { appReaders, argoContract, onlyDefaultProject } from "./argo-cd.ts";

test("the fake Argo CD", async (t) => {
  const place = await startLinkedTestEnv(t, {
    config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000 }\n`,
  });
  const { cluster, links } = place;
  const { objects } = cluster;
  for (const object of [...definitions, ...surroundings, ...appReaders("oidc:readers")]) objects.put(object);
  for (const role of await printedRights([
    "--config",
    place.configFile,
    "--bot-user",
    "countersign",
    "--namespaces",
    "argocd,marketing",
  ]))
    objects.put(onlyDefaultProject(role));
  const kubeconfig = join(place.directory, "argo-cd.kubeconfig");
  cluster.kubeconfig("admin", kubeconfig);
  const clock = new JumpClock();
  await place.startBot({ pace: noRateLimit, clock });
  const link = links.get(ana) ?? assert.fail("Ana has signed in");
  const errors: unknown[] = [];
  await argoContract(t, {
    place,
    clock,
    revisions,
    repoURL: website.spec.source.repoURL,
    put: (object) => objects.put(JSON.parse(JSON.stringify(object))),
    edit: (kind, name, patch) => objects.edit({ kind, namespace: "argocd", name }, JSON.parse(JSON.stringify(patch))),
    get: async (kind, namespace, name) => JSON.parse(JSON.stringify(objects.get({ kind, namespace, name }))),
    startController: () => startSampleControllers(cluster, kubeconfig, (error) => errors.push(error)),
    async restartBot(meanwhile) {
      await place.stopBot();
      meanwhile();
      await place.startBot({ pace: noRateLimit, clock });
    },
    setLinked: (isLinked) => void (isLinked ? links.set(ana, link) : links.delete(ana)),
  });
  assert.deepEqual(errors, []);
});
