// Starts the real Gitea and Argo CD, and a bot that commits there. It has only the rights that `countersign rbac` prints,
// and acts as Ana, who may only read.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { applicationOf, serviceNamespace } from "../../../demo/git/seed.ts";
import { appRights } from "../../../demo/gitops/seed.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { installArgoCd } from "../../cluster/argo-cd.ts";
import { output, type TestCluster } from "../../cluster/test-cluster.ts";
import { until } from "../../cluster/until.ts";
import { kubeconfigText } from "../../cluster/users.ts";
import { oneApproval } from "../../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../../support/linked.ts";
import { startRealGitea } from "../../support/real-gitea.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, ben, startBotEnv, type Teardown } from "../../support/test-env.ts";
import { kubectlIn } from "./objects.ts";
import { chatSteps } from "./stage.ts";

interface Repository {
  /** Argo CD's, which the caller removes. */
  readonly directory: string;
  readonly files: Readonly<Record<string, string>>;
  /** Each deploys `apps/NAME`. The bot syncs those without a `syncPolicy`. */
  readonly apps: Readonly<Record<string, { readonly syncPolicy?: JsonObject; readonly helm?: JsonObject }>>;
}

export async function startGitStage(t: Teardown, cluster: TestCluster, { directory: home, files, apps }: Repository) {
  // One after the other: the server needs the processor for Argo CD's large CRDs.
  const argo = await installArgoCd(t, cluster, { directory: home });
  const gitea = await startRealGitea(t);
  const repoURL = await gitea.createRepository("deploy", files);
  const git = (path: string) => gitea.api("GET", `/repos/acme/deploy${path}`);
  const first = textAt(await git("/branches/main"), "commit", "id");
  const argocd = kubectlIn(cluster, "argocd");
  const apply = (items: readonly unknown[]) => {
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    return output(cluster.kubectlWithInput("admin", list, "apply", "-f", "-"));
  };
  const applications = Object.entries(apps).map(([name, { syncPolicy, helm }]) => {
    const app = applicationOf(name, "manual", repoURL);
    const spec = { ...mapAt(app, "spec"), source: { ...mapAt(app, "spec", "source"), helm }, syncPolicy };
    return { ...app, spec, operation: { sync: { revision: first } } };
  });
  const anywhere = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  const project = { apiVersion: "argoproj.io/v1alpha1", kind: "AppProject", spec: anywhere };
  await apply([
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace: "argocd" } },
    { ...project, metadata: { name: "default", namespace: "argocd" } },
    ...applications,
    ...appRights("oidc:readers", ["get", "list"]),
  ]);
  await argo.startController();

  const token = (await argocd.run("create token bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const repositories = [{ name: "acme/deploy", delivery: "commit" }];
  const server = { url: gitea.url, tokenEnv: "GITEA_TOKEN", allowPrivateNetwork: true, repositories };
  const config = (text: string) =>
    `${withMapping(oneApproval(text))}gitea: ${JSON.stringify([server])}
limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }
`;
  const env = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const flags = ["--namespaces", `argocd,${serviceNamespace}`, "--kinds", "configmaps", "--bot", "argocd/bot"];
  await apply(await printedRights(["--config", env.configFile, ...flags]));
  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const { botToken, appToken, apiUrl } = env.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  await env.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, secrets });
  await until({ what: "the first syncs", withinMs: 180_000, everyMs: 2_000, hopeless: argo.ended }, async () => {
    const syncs = await argocd.field("applications", ".items[*].status.operationState");
    assert.equal(syncs.match(/"phase":"Succeeded"/g)?.length, applications.length, syncs);
    return true;
  });
  // An app with an autoscaler never gets healthy here, for lack of metrics.
  await kubectlIn(cluster, serviceNamespace).run("wait --for=condition=Available deployments --all --timeout=60s");

  // Plays the webhook, without which Argo CD looks only every few minutes.
  const pushed = new Set([first]);
  async function refreshApps(): Promise<void> {
    if (pushed.has(textAt(await git("/branches/main"), "commit", "id"))) return;
    for (const commit of listAt(await git("/commits?limit=3&stat=false&verification=false"))) {
      const [id, app] = [textAt(commit, "sha"), textAt(commit, "files", 0, "filename").split("/")[1]];
      if (!pushed.has(id))
        await argocd.run(`annotate --overwrite application ${app} argocd.argoproj.io/refresh=normal`);
      pushed.add(id);
    }
  }
  let isOver = false;
  const webhook = (async () => {
    for (; !isOver; await setTimeout(1_000)) await refreshApps();
  })();

  return {
    env,
    /** Call it before the test ends. */
    async stopWebhook(): Promise<void> {
      isOver = true;
      await webhook;
    },
    ...chatSteps(env),
    fileText: async (path: string) => atob(textAt(await git(`/contents/${path}`), "content")),
    /** The messages of the commits that changed the file, newest first. */
    log: async (path: string) =>
      listAt(await git(`/commits?path=${path}&stat=false&files=false&verification=false`)).map((commit) =>
        textAt(commit, "commit", "message"),
      ),
  };
}
