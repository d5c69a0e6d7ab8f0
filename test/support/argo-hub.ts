// Starts a test environment whose fake Argo CD runs in the cluster `management`, and deploys to `production`.

import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { DEMO_BOT, demoTokens } from "../../demo/cluster/seed/demo.ts";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { fakeGitea } from "../../demo/fakes/gitea/fake.ts";
import { type FakeChanges, FakeRepository } from "../../demo/fakes/system/git/fake-repository.ts";
import { hostedFrom } from "../../demo/git/follow.ts";
import { applicationOf, repositoryName, repositoryUrl, type SyncMode, serviceNamespace } from "../../demo/git/seed.ts";
import { argoRound } from "../../demo/gitops/argo-cd.ts";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import { appRights, appsNamespace, definition, definitions, surroundings } from "../../demo/gitops/seed.ts";
import { startRounds } from "../../demo/gitops/start.ts";
import { listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { until } from "../cluster/until.ts";
import { runs } from "./git.ts";
import { grantPrinted, type Links, linkedPeople, linkOf, viewBinding } from "./linked.ts";
import { noRateLimit } from "./runbooks.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import { ana, ben, chloe, dev, finn, startTestEnv, type Teardown, type TestEnvOptions } from "./test-env.ts";
import { startTlsApi } from "./tls-api.ts";
import { whenChanged } from "./when-changed.ts";

/** Chloe may read only in the hub, and Dev only in the workload's cluster. */
export const hubLinks: Links = new Map([
  ...[ana, ben, finn].map((user) => [user, linkOf(`${user}@acme.example`, ["hub", "workloads"])] as const),
  [chloe, linkOf("chloe@acme.example", ["hub"])],
  [dev, linkOf("dev@acme.example", ["workloads"])],
]);

const impersonation = {
  user: { claim: "email", prefix: "oidc:" },
  groups: { from: "idp", prefix: "oidc:", only: ["hub", "workloads"] },
};

/** Adds the cluster `management` to the demo's configuration, and makes it the hub of `production`. */
export function withHub(text: string, hub: JsonObject, destination: JsonObject): string {
  const entry = JSON.stringify({ name: "management", environment: "tools", impersonation, ...hub });
  const argoCd = JSON.stringify([{ hub: "management", ...destination }]);
  const keys = `    impersonation: ${JSON.stringify(impersonation)}\n    argoCd: ${argoCd}\n`;
  return text.replace("    default: true\n", `    default: true\n${keys}  - ${entry}\n`);
}

export function hubApplication(name: string, sync: SyncMode, destination: JsonObject, repoURL?: string): JsonObject {
  const app = applicationOf(name, sync, repoURL);
  return { ...app, spec: { ...mapAt(app, "spec"), destination: { namespace: serviceNamespace, ...destination } } };
}

export const productionServer = "https://prod.acme.example:6443";

interface HubOptions extends TestEnvOptions {
  readonly files: FakeChanges;
  /** Argo CD knows production as `prod` and by `productionServer`. It deploys to the hub for any other destination. */
  readonly apps: readonly JsonObject[];
}

/** The bot is not started yet. The repository is configured for production alone, which has no CRDs of Argo CD. */
export async function startHubTestEnv(t: Teardown, options: HubOptions) {
  const stops: (() => Promise<unknown>)[] = [];
  t.after(async () => void (await stops[0]?.()));
  const hub = await startSampleCluster({
    name: "management",
    tokens: demoTokens((user) => `token-of-${user}`),
    podReadyMs: 20,
    seed: [...definitions, definition("argoproj.io", "v1alpha1", "ApplicationSet"), ...surroundings],
  });
  const kubeconfigOf = (cluster: typeof hub, user: string): string => {
    const file = writeTemporaryFile(t, "kubeconfig", "");
    cluster.kubeconfig(user, file);
    return file;
  };
  const repository = new FakeRepository(repositoryName, options.files);
  const host = fakeGitea(repository);
  const faults = { isHostDown: false };
  const api = await startTlsApi((call) => (faults.isHostDown ? { status: 503, body: {} } : host.answer(call)));
  const gitea = {
    url: api.url,
    caFile: writeTemporaryFile(t, "ca.pem", api.ca),
    allowPrivateNetwork: true,
    clusters: ["production"],
    repositories: [{ name: repositoryName, delivery: "commit", urls: [repositoryUrl] }],
  };
  const own = { kubeconfig: kubeconfigOf(hub, DEMO_BOT), argoCd: [{ hub: "management", name: "tools" }] };
  const base = (text: string) =>
    `${withHub(text, own, { name: "prod", server: productionServer })}gitea: ${JSON.stringify([gitea])}\n`;
  const env = await startTestEnv(t, { ...options, config: (text) => options.config?.(base(text)) ?? base(text) });
  t.after(async () => void (await Promise.all([hub.stop(), api.stop()])));

  env.cluster.objects.put(namespace(serviceNamespace, {}));
  env.cluster.objects.put(viewBinding("oidc:workloads", serviceNamespace));
  for (const object of appRights("oidc:hub", ["get", "list"])) hub.objects.put(object);
  await grantPrinted(env.cluster, env.configFile, [
    "--cluster",
    "production",
    "--namespaces",
    serviceNamespace,
    "--kinds",
    "deployments.apps",
  ]);
  await grantPrinted(hub, env.configFile, ["--cluster", "management", "--namespaces", appsNamespace, "--watch-apps"]);
  const sync = { revision: repository.get("main").id };
  for (const app of options.apps) hub.objects.put({ ...app, operation: { sync } });

  const inHub = await openGitOpsContext(kubeconfigOf(hub, "admin"), {});
  const production = await openGitOpsContext(kubeconfigOf(env.cluster, "admin"), {});
  const argo = { namespace: appsNamespace, repository: {}, hosted: hostedFrom(repository) };
  const destinations = { prod: production, [productionServer]: production };
  const round = whenChanged(
    () => argoRound(inHub, argo, destinations),
    () => [hub.revision, env.cluster.revision, ...repository.branches],
  );
  const rounds = await startRounds(inHub, () => round().catch(() => {}), 150);
  const stopArgo = () => rounds.stop().then(production.close);
  stops.push(stopArgo);

  const app = (name: string) => hub.objects.get({ kind: "Application", namespace: appsNamespace, name }) ?? {};
  const settled = (name: string) =>
    until({ what: `${name} to be synced and healthy`, withinMs: 60_000, everyMs: 20 }, async () =>
      runs(app(name), repository.get("main").id) ? true : undefined,
    );
  for (const one of options.apps) await settled(textAt(one, "metadata", "name"));
  return {
    ...env,
    hub,
    setHostDown: (isHostDown: boolean) => Object.assign(faults, { isHostDown }),
    repository,
    app,
    settled,
    stopArgo: () => stops.shift()?.(),
    image(name: string, cluster = env.cluster): string {
      const deployment = cluster.objects.get({ kind: "Deployment", namespace: serviceNamespace, name });
      return textAt(listAt(deployment, "spec", "template", "spec", "containers")[0], "image");
    },
    startBot: () => env.startBot({ wrapDirectory: linkedPeople(hubLinks), pace: noRateLimit }),
  };
}
