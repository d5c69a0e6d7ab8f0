// Changes a workload through the real Argo CD in another cluster, on two real API servers and the real Gitea.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import { at, listAt, textAt } from "../../src/core/json/json.ts";
import { syncedRevisions } from "../../src/kubernetes/gitops/argo-history.ts";
import { installArgoCd } from "../cluster/argo-cd.ts";
import { startTestCluster, type TestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { hubApplication, hubLinks, withHub } from "../support/argo-hub.ts";
import { approve, messageText, oneApproval, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { runs } from "../support/git.ts";
import { linkedPeople, printedRights, viewBinding } from "../support/linked.ts";
import { startRealGitea } from "../support/real-gitea.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, chloe, dev, startBotEnv } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

// Their own: the controller would act on the applications of other tests.
const environment = { ...process.env, TEST_KUBECONFIG: "" };
const hub = await startTestCluster({ name: "hub", environment });
const production = await startTestCluster({ name: "workloads", environment });
const home = mkdtempSync(join(tmpdir(), "countersign-argo-"));
after(async () => {
  await Promise.all([hub.stop(), production.stop()]);
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

const admin = (cluster: TestCluster, ...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
const apply = (cluster: TestCluster, items: readonly unknown[]) =>
  output(
    cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
  );
const appOf = async (name: string) =>
  JSON.parse(await admin(hub, "-n", "argocd", "get", "application", name, "-ojson"));

async function assertRuns(name: string, tag: string): Promise<void> {
  const { spec, status } = JSON.parse(await admin(production, "-n", "marketing", "get", "deployment", name, "-ojson"));
  assert.deepEqual(
    [spec.template.spec.containers[0].image, status.updatedReplicas, status.availableReplicas],
    [imageOf(name, tag), 2, 2],
  );
}

/** What `argocd cluster add` stores in the hub. */
const clusterSecret = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "prod", namespace: "argocd", labels: { "argocd.argoproj.io/secret-type": "cluster" } },
  stringData: {
    name: "prod",
    server: production.server,
    config: JSON.stringify({
      bearerToken: production.tokenOf("admin"),
      tlsClientConfig: { caData: btoa(production.caPem) },
    }),
  },
};

async function botKubeconfig(cluster: TestCluster, directory: string): Promise<string> {
  await apply(cluster, [{ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace: "default" } }]);
  const token = (await admin(cluster, "-n", "default", "create", "token", "bot")).trim();
  const file = join(directory, `${cluster.name}.kubeconfig`);
  writeFileSync(file, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  return file;
}

test("one Argo CD for two clusters", async (t) => {
  const [gitea, argo] = await Promise.all([startRealGitea(t), installArgoCd(t, hub, { directory: home })]);
  const names = ["coupons", "referrals"];
  const files = Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")]));
  const repoURL = await gitea.createRepository("deploy", files);
  const git = (path: string) => gitea.api("GET", `/repos/acme/deploy${path}`);
  const head = async () => textAt(await git("/branches/main"), "commit", "id");
  const fileOf = async (name: string) => atob(textAt(await git(`/contents/${manifestPath(name)}`), "content"));
  const settled = (name: string) =>
    until(
      { what: `${name} runs`, withinMs: 180_000, everyMs: 500, hopeless: argo.ended },
      async () => runs(await appOf(name), await head()) || undefined,
    ).catch(async (cause) => {
      throw new Error(`${name}: ${JSON.stringify((await appOf(name)).status)}\n${await argo.logs()}`, { cause });
    });

  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } };
  await apply(production, [namespace, viewBinding("oidc:workloads", "marketing")]);
  const first = await head();
  await apply(hub, [
    namespace,
    clusterSecret,
    {
      apiVersion: "argoproj.io/v1alpha1",
      kind: "AppProject",
      metadata: { name: "default", namespace: "argocd" },
      spec: { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] },
    },
    // Without a webhook, Argo CD polls every three minutes. So the bot syncs the app that gets the commits.
    { ...hubApplication("coupons", "manual", { name: "prod" }, repoURL), operation: { sync: { revision: first } } },
    hubApplication("referrals", "automated", { server: production.server }, repoURL),
    ...appRights("oidc:hub", ["get", "list"]),
  ]);
  await argo.startController();

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const [kubeconfig, ofHub] = await Promise.all([botKubeconfig(production, directory), botKubeconfig(hub, directory)]);
  const repositories = [{ name: "acme/deploy", checksStartWithin: "1s" }];
  const server = { url: gitea.url, tokenEnv: "GITEA_TOKEN", allowPrivateNetwork: true, repositories };
  const mapped = (text: string) => withHub(text, { kubeconfig: ofHub }, { name: "prod", server: production.server });
  const config = (text: string) =>
    `${mapped(oneApproval(text))}limits: { commandsPerMinute: 1000 }\ngitea: ${JSON.stringify([server])}\n`;
  const env = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = (cluster: string, ...flags: readonly string[]) =>
    printedRights(["--config", env.configFile, "--cluster", cluster, "--bot", "default/bot", ...flags]);
  await apply(hub, await rights("management", "--namespaces", "argocd"));
  await apply(production, await rights("production", "--namespaces", "marketing", "--kinds", "deployments.apps"));
  const { botToken, appToken, apiUrl } = env.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  await env.startBot({ wrapDirectory: linkedPeople(hubLinks), pace: noRateLimit, secrets });
  for (const name of names) await settled(name);

  const type = (command: string, user = ana) => sendCommand(env, user, command);
  const complete = (command: string) => requestAndComplete(env, ana, command, /is done|failed|not confirmed/);
  const setImage = (name: string, tag: string) => `set image production:${name} app=${imageOf(name, tag)}`;

  await t.test("owner names the app in the hub", async () => {
    for (const name of names)
      assert.match(
        await type(`owner production:${name}`),
        /belongs to Argo CD.*argocd on management.*marketing on production/s,
      );
  });

  await t.test("set image and rollback are merged, synced by the hub and followed to healthy pods", async () => {
    for (const [command, tag] of [
      [setImage("coupons", "v2"), "v2"],
      ["rollback production:coupons", "v1"],
    ]) {
      assert.match(await complete(command), /is done and verified.*Merged.*Synced.*Rolled out and healthy/s);
      assert.equal(await fileOf("coupons"), manifestOf("coupons", tag));
      assert.equal(syncedRevisions(await appOf("coupons")).at(-1), await head());
      await assertRuns("coupons", tag);
    }
    assert.equal(listAt(await git("/pulls?state=closed")).length, 2);
  });

  await t.test("a bad release is undone by a second pull request", async () => {
    const card = await requestChange(env, ana, `${setImage("coupons", "v2-missing")} --undo-if-worse`);
    await approve(env, ben, card);
    await until(
      { what: "the undo's pull request", withinMs: 180_000, everyMs: 500 },
      async () => listAt(await git("/pulls?state=all"))[3],
    );
    assert.match(await cardSaying(env, card, /Undone and verified|NOT undone|not confirmed/), /Undone and/);
    assert.equal(await fileOf("coupons"), manifestOf("coupons", "v1"));
  });

  await t.test("sync deploys an earlier revision to the other cluster", async () => {
    const released = syncedRevisions(await appOf("coupons"))[1];
    assert.match(await complete(`sync coupons --to ${released}`), /is done and verified.*marketing on production/s);
    await assertRuns("coupons", "v2");
  });

  await t.test("a change that self-heal would revert is refused, and holds once the app is suspended", async () => {
    assert.match(
      await type("delete production:marketing/deployment/referrals"),
      /would create .* again.*suspend management:/s,
    );
    assert.match(await complete("suspend production:referrals for 1h"), /is done and verified/);
    assert.equal(at(await appOf("referrals"), "spec", "syncPolicy", "automated", "enabled"), false);
    assert.match(await complete(setImage("referrals", "hotfix")), /is done and verified.*only the cluster changes/s);
    await assertRuns("referrals", "hotfix");
    assert.equal(await fileOf("referrals"), manifestOf("referrals", "v1"));
    assert.match(await complete("unsuspend referrals"), /is done and verified/);
  });

  await t.test("a freeze on either side stops commits and syncs", async () => {
    for (const scope of ["management/argocd", "production/marketing"]) {
      assert.match(await complete(`freeze ${scope} --name sale because it is busy`), /is done/);
      for (const command of [
        setImage("coupons", "v3"),
        setImage("referrals", "v3"),
        "sync coupons",
        "suspend referrals",
      ])
        assert.match(await type(command), /it is busy/, `${scope}: ${command}`);
      await complete("unfreeze sale because it is over");
    }
  });

  await t.test("without rights on either side there is no sync and no commit", async () => {
    const [sync, commit] = ["sync management:argocd/application/coupons", setImage("coupons", "v3")];
    assert.match(await type(sync, chloe), /on production, where you may not get deployments/);
    assert.doesNotMatch(await type(commit, chloe), /r-\w{7}/);
    assert.doesNotMatch(await type(sync, dev), /r-\w{7}/);
    const direct = messageText(await requestChange(env, dev, commit));
    assert.doesNotMatch(direct, /pull request|acme\/deploy/);
    assert.match(direct, /Only the cluster changes, and Argo CD may revert that/);
  });

  await t.test("the bot read no Secret in the hub, and logged no error", async () => {
    const ofBot = (await hub.auditEvents()).filter((event) => JSON.stringify(event).includes("default:bot"));
    assert.ok(ofBot.length > 0);
    assert.deepEqual(
      ofBot.filter((event) => JSON.stringify(event).includes("/secrets")),
      [],
    );
    assert.deepEqual(
      env.faults.filter((line) => line.startsWith("error")),
      [],
    );
  });
});
