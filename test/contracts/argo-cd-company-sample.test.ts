// Runs the contract for each kind of owner against the fake Argo CD.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { argoRound } from "../../demo/gitops/argo-cd.ts";
import { setsRound } from "../../demo/gitops/argo-sets.ts";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import { definition } from "../../demo/gitops/seed.ts";
import { startRounds } from "../../demo/gitops/start.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { settingsOf } from "../cluster/argo-cd.ts";
import { type ArgoAdmin, deployReleases } from "../cluster/company/argo-cd.ts";
import {
  namespaces,
  objectsOf,
  projectsAndApps,
  readersOfApps,
  trackingLabel,
} from "../cluster/company/argo-cd-apps.ts";
import { oneApproval } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { whenChanged } from "../support/when-changed.ts";
import { companyContract } from "./argo-cd-company.ts";

const repoURL = "https://git.acme.example/retail.git";
const copy = (value: unknown) => JSON.parse(JSON.stringify(value));
const crdOf = (kind: string) => definition("argoproj.io", "v1alpha1", kind);

/** As in Argo CD 2.14, `automated` has no `enabled`. */
function oldApplicationCrd() {
  const open = (properties: object) => ({ type: "object", "x-kubernetes-preserve-unknown-fields": true, properties });
  const automated = { type: "object", properties: { prune: { type: "boolean" }, selfHeal: { type: "boolean" } } };
  const crd = copy(crdOf("Application"));
  crd.spec.versions[0].schema.openAPIV3Schema = open({ spec: open({ syncPolicy: open({ automated }) }) });
  return crd;
}

test("an ordinary company on the fake Argo CD", async (t) => {
  const place = await startLinkedTestEnv(t, {
    config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000 }\n`,
    imageTrouble: { "v2-missing": "missing" },
  });
  const { objects } = place.cluster;
  for (const object of [
    oldApplicationCrd(),
    ...["ApplicationSet", "AppProject"].map(crdOf),
    ...Object.values(namespaces).flatMap((namespace) => settingsOf(namespace)),
    ...readersOfApps("oidc:readers"),
    ...projectsAndApps(repoURL),
  ])
    objects.put(copy(object));
  await grantPrinted(place.cluster, place.configFile, ["--namespaces", Object.values(namespaces).join()]);
  const repository: Record<string, { revision: string; objects: readonly JsonObject[] }[]> = {};
  const admin: ArgoAdmin = {
    applications: async () => Object.values(namespaces).flatMap((one) => copy(objects.list("Application", one))),
    edit: (namespace, name, patch) => objects.edit({ kind: "Application", namespace, name }, copy(patch)),
    async push(release) {
      const revision = `${release}abc`.repeat(10);
      for (const [path, objects] of Object.entries(objectsOf(repoURL, release)))
        repository[path] = [...(repository[path] ?? []), { revision, objects }];
      return revision;
    },
  };
  const first = await admin.push(1);
  const kubeconfig = join(place.directory, "argo-cd.kubeconfig");
  place.cluster.kubeconfig("admin", kubeconfig);
  const world = await openGitOpsContext(kubeconfig, {});
  const errors: unknown[] = [];
  const round = () =>
    Promise.all([
      argoRound(world, { namespace: namespaces.argo, appNamespaces: [namespaces.team], repository }),
      argoRound(world, { namespace: namespaces.legacy, trackingLabel, repository }),
      setsRound(world, namespaces.argo),
    ]).catch((error) => errors.push(error));
  const readState = () => [place.cluster.revision, Object.values(repository).flat().length];
  const controllers = await startRounds(world, whenChanged(round, readState), 150);
  try {
    const revisions = await deployReleases(admin, first);
    const clock = new JumpClock();
    const startBot = () => place.startBot({ pace: noRateLimit, clock });
    await startBot();
    await companyContract(t, {
      ...admin,
      place,
      clock,
      revisions,
      get: async (kind, namespace, name) => copy(objects.get({ kind, namespace, name })),
      upgradeCrds: async () => objects.put(crdOf("Application")),
      restartBot: (meanwhile) => place.stopBot().then(meanwhile).then(startBot),
    });
  } finally {
    await controllers.stop();
  }
  assert.deepEqual(errors, []);
});
