// Rolls back under the real Argo CD and the real Flux, past their next sync, as a person who may only read.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { appRights, surroundings } from "../../demo/gitops/seed.ts";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { hourMs, minuteMs } from "../../src/core/time/duration.ts";
import { isSuspended } from "../../src/kubernetes/gitops/app.ts";
import { installArgoCd } from "../cluster/argo-cd.ts";
import { startFlux } from "../cluster/flux.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { fluxObject } from "../contracts/flux.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { eventually, postsSaying, showsSuspension } from "../support/held-apps.ts";
import { waitForPost } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { startRealGitea } from "../support/real-gitea.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;

const apps = { website: "application/website", newsletter: "kustomization/newsletter" } as const;
const names = ["website", "newsletter"] as const;

test("a rollback lasts under the real Argo CD and the real Flux", async (t) => {
  const cluster = await startTestCluster({ name: "lasts", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  const directory = mkdtempSync(join(tmpdir(), "countersign-lasts-"));
  const [gitea, argo] = await Promise.all([
    startRealGitea(t),
    installArgoCd(t, cluster, { directory }),
    startFlux(t, cluster, ["source", "kustomize"]),
  ]);
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const apply = (items: readonly unknown[]) =>
    output(
      cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
    );
  const get = async (namespace: string, name: string): Promise<JsonObject> =>
    JSON.parse(await admin("get", "-n", namespace, name, "-o", "json"));

  const url = await gitea.createRepository(
    "deploy",
    Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
  );
  const project = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  const sourceRef = { kind: "GitRepository", name: "deploy" };
  await apply([
    ...surroundings.filter(({ kind }) => kind === "Namespace"),
    ...surroundings.filter(({ kind }) => kind === "AppProject").map((one) => ({ ...one, spec: project })),
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace: "argocd", name: "bot" } },
    ...appRights("oidc:readers", ["get", "list"]),
    applicationOf("website", "automated", url),
    fluxObject("GitRepository", "argocd/deploy", { url, ref: { branch: "main" }, interval: "2s" }),
    fluxObject("Kustomization", "argocd/newsletter", {
      path: "./apps/newsletter",
      prune: true,
      sourceRef,
      interval: "10m",
    }),
  ]);
  await argo.startController();

  async function runs(tag: string): Promise<boolean> {
    const deployments = await Promise.all(names.map((name) => get("marketing", `deployment/${name}`)));
    return names.every((name, index) => JSON.stringify(deployments[index]?.spec).includes(imageOf(name, tag)));
  }
  const suspensions = () => Promise.all(names.map(async (name) => isSuspended(await get("argocd", apps[name]))));

  /** Commits both manifests, asks both tools to sync, and waits until they have read the commit. */
  async function release(tag: string, comment = ""): Promise<void> {
    for (const name of names) {
      const path = `/repos/acme/deploy/contents/${manifestPath(name)}`;
      const sha = textAt(await gitea.api("GET", path), "sha");
      await gitea.api("PUT", path, { sha, content: btoa(manifestOf(name, tag) + comment) });
    }
    const head = textAt(await gitea.api("GET", "/repos/acme/deploy/branches/main"), "commit", "id");
    const annotate = (app: string, mark: string) => admin("-n", "argocd", "annotate", "--overwrite", app, mark);
    await annotate(apps.website, "argocd.argoproj.io/refresh=normal");
    await annotate(apps.newsletter, `reconcile.fluxcd.io/requestedAt=${head}`);
    await eventually(`both tools have read ${head}`, async () => {
      const [application, source] = [await get("argocd", apps.website), await get("argocd", "gitrepository/deploy")];
      const fetched = textAt(source, "status", "artifact", "revision");
      return textAt(application, "status", "sync", "revision") === head && fetched.endsWith(head);
    });
  }

  await eventually("the first release", () => runs("v1"));
  await release("v2");
  await eventually("the bad release", () => runs("v2"));
  await admin("-n", "argocd", "wait", "--for=condition=Ready", apps.newsletter);
  await admin("-n", "argocd", "wait", "--for=jsonpath={.status.operationState.phase}=Succeeded", apps.website);

  const token = (await admin("-n", "argocd", "create", "token", "bot")).trim();
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const server = {
    url: gitea.url,
    tokenEnv: "GITEA_TOKEN",
    allowPrivateNetwork: true,
    repositories: [{ name: "acme/deploy" }],
  };
  const noCommits = '    - { name: no-commits, when: { repositories: "*" }, deny: The bot only reads Git. }\n';
  const config = (text: string) =>
    `${withMapping(oneApproval(text)).replace("  rules:\n", `$&${noCommits}`)}limits: { commandsPerMinute: 1000 }\ngitea: ${JSON.stringify([server])}\n`;
  const env = await startBotEnv(t, {
    directory: mkdtempSync(join(directory, "bot-")),
    kubeconfig,
    context: "bot",
    config,
  });
  t.after(() => cluster.stop());
  await apply(
    await printedRights(["--config", env.configFile, "--namespaces", "argocd,marketing", "--bot", "argocd/bot"]),
  );

  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const { botToken, appToken, apiUrl } = env.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const clock = new JumpClock();
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  const restartAfter = async (ms: number): Promise<void> => {
    await env.stopBot();
    clock.jump(ms);
    await env.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, clock, secrets });
  };
  const stay = async (why: RegExp): Promise<void> => {
    await restartAfter(2 * minuteMs);
    for (const name of names) await showsSuspension(env, `marketing/${name}`, why);
    assert.deepEqual([await suspensions(), await runs("v1")], [[true, true], true]);
  };
  await restartAfter(0);

  // A rollback suspends the app.
  assert.match(await requestAndComplete(env, ana, "rollback marketing/website"), /by sync.* and suspend it/s);
  assert.match(await requestAndComplete(env, ana, "rollback marketing/newsletter"), /and suspend Flux Kustomization/);
  await stay(/may still have the bad release/);

  // Hours later, people are reminded, and nobody is told that the source has changed.
  await restartAfter(3 * hourMs);
  for (const name of names) await waitForPost(env, "#general", new RegExp(`U0ANA0001.*${name} stays suspended`));
  assert.deepEqual(postsSaying(env, "#general", /source has changed/), []);

  // A commit that keeps the bad release is not deployed, and people are offered unsuspend.
  await release("v2", "# A comment.\n");
  await stay(/may still have the bad release.*The source has changed/s);
  for (const name of names) await waitForPost(env, "#general", new RegExp(`${name} stays suspended.*Unsuspend`));

  // The fix waits for the end of a halt, and is then deployed.
  await sendCommand(env, ana, "halt because of an attack");
  await release("v3");
  await stay(/halted/);
  await requestAndComplete(env, ana, "unhalt");
  await restartAfter(2 * minuteMs);
  await eventually("the fix", () => runs("v3"));
  assert.deepEqual(await suspensions(), [false, false]);
});
