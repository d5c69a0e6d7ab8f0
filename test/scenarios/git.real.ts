// Changes an image through Git, rolls it back and undoes a bad one, on the real Gitea, Argo CD, kustomize and API server.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath, services } from "../../demo/git/seed.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { syncedRevisions } from "../../src/kubernetes/gitops/argo-history.ts";
import { installArgoCd } from "../cluster/argo-cd.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, idOf, messageText, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { runs } from "../support/git.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { startRealGitea } from "../support/real-gitea.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, finn, startBotEnv } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

// The bot and Argo CD both look for kustomize there.
process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
// Its own: the controller would act on the applications of other tests.
const cluster = await startTestCluster({ name: "git", environment: { ...process.env, TEST_KUBECONFIG: "" } });
const home = mkdtempSync(join(tmpdir(), "countersign-argo-"));
after(async () => {
  await cluster.stop();
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
const apply = (items: readonly unknown[]) =>
  output(
    cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
  );
const get = async (...args: readonly string[]) => JSON.parse(await admin("get", ...args, "-o", "json"));
const appOf = (name: string) => get("-n", "argocd", "application", name);

const overlay = "apps/coupons/kustomization.yaml";
const overlayOf = (tag: string): string => `resources: [../../base/coupons]
images:
  - name: registry.acme.example/marketing/coupons
    newTag: ${tag} # what production runs
`;
const files = {
  "base/coupons/deployment.yaml": manifestOf("coupons", "latest"),
  "base/coupons/kustomization.yaml": "resources: [deployment.yaml]\n",
  [overlay]: overlayOf(services.coupons),
  [manifestPath("referrals")]: manifestOf("referrals", services.referrals),
};

test("set image and rollback go through Git to the pods, for people who may only read", async (t) => {
  const [gitea, argo] = await Promise.all([startRealGitea(t), installArgoCd(t, cluster, { directory: home })]);
  const repoURL = await gitea.createRepository("deploy", files);
  const git = (method: string, path: string, body?: object) => gitea.api(method, `/repos/acme/deploy${path}`, body);
  const head = async () => textAt(await git("GET", "/branches/main"), "commit", "id");
  const fileOf = async (path: string) => atob(textAt(await git("GET", `/contents/${path}`), "content"));
  const pulls = async () => listAt(await git("GET", "/pulls?state=all&sort=oldest"));
  const eventually = <T>(what: string, look: () => Promise<T | undefined>) =>
    until({ what, withinMs: 180_000, everyMs: 500, hopeless: argo.ended }, look).catch(async (cause) => {
      throw new Error(`${what}: ${JSON.stringify((await appOf("coupons")).status)}\n${await argo.logs()}`, { cause });
    });

  // Without a webhook, Argo CD polls every three minutes. So coupons is synced by the bot, and referrals after a refresh.
  const first = await head();
  const anywhere = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  await apply([
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace: "argocd" } },
    {
      apiVersion: "argoproj.io/v1alpha1",
      kind: "AppProject",
      metadata: { name: "default", namespace: "argocd" },
      spec: anywhere,
    },
    { ...applicationOf("coupons", "manual", repoURL), operation: { sync: { revision: first } } },
    applicationOf("referrals", "automated", repoURL),
    ...appRights("oidc:readers", ["get", "list"]),
  ]);
  await argo.startController();

  const token = (await admin("-n", "argocd", "create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const repositories = [{ name: "acme/deploy", checksStartWithin: "1s" }];
  const server = { url: gitea.url, tokenEnv: "GITEA_TOKEN", allowPrivateNetwork: true, repositories };
  const config = (text: string) => `${withMapping(text)}gitea: ${JSON.stringify([server])}\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  await apply(
    await printedRights(["--config", place.configFile, "--namespaces", "argocd,marketing", "--bot", "argocd/bot"]),
  );
  const links = new Map([ana, ben, finn].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const { botToken, appToken, apiUrl } = place.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, secrets });
  for (const name of Object.keys(services))
    await eventually(`${name} runs`, async () => runs(await appOf(name), first) || undefined);
  await git("POST", "/branch_protections", {
    rule_name: "main",
    enable_status_check: true,
    status_check_contexts: ["ci"],
  });

  /** Returns the card as people approved it. */
  async function change(command: string, tag: string): Promise<string> {
    const [card, known] = [await requestChange(place, ana, command), (await pulls()).length];
    await approve(place, ben, card);
    assert.equal(
      listAt(await git("GET", "/branches")).filter((one) => textAt(one, "name").includes(idOf(card))).length,
      0,
    );
    await approve(place, finn, card);
    const pull = await eventually("a pull request", async () => (await pulls())[known]);
    const commit = textAt(pull, "head", "sha");
    const message = textAt(await git("GET", `/git/commits/${commit}`), "commit", "message");
    assert.match(message, new RegExp(`Requested-by: ana.*Approved-by: ben.*Approved-by: finn.*${idOf(card)}`, "is"));
    assert.equal(textAt((await pulls())[known], "state"), "open");
    await git("POST", `/statuses/${commit}`, { context: "ci", state: "success" });
    const done = await waitForCardText(place, card, /is done and verified|failed/);
    assert.match(done, /is done and verified.*Merged.*Synced.*Rolled out and healthy/s);
    assert.equal(await fileOf(overlay), overlayOf(tag));
    assert.equal(syncedRevisions(await appOf("coupons")).at(-1), await head());
    const { spec, status } = await get("-n", "marketing", "deployment", "coupons");
    assert.deepEqual(
      [spec.template.spec.containers[0].image, status.updatedReplicas, status.availableReplicas],
      [imageOf("coupons", tag), 2, 2],
    );
    return messageText(card);
  }

  const card = await change(`set image coupons app=${imageOf("coupons", "v1.5.0")}`, "v1.5.0");
  assert.match(card, /apps\/coupons\/kustomization\.yaml.*-\s+newTag: v1\.4\.0.*\+\s+newTag: v1\.5\.0/s);

  // Another team releases its service.
  const [path, released] = [manifestPath("referrals"), manifestOf("referrals", "v3.1.0")];
  await git("PATCH", "/branch_protections/main", { enable_push: true });
  await git("PUT", `/contents/${path}`, {
    sha: textAt(await git("GET", `/contents/${path}`), "sha"),
    content: btoa(released),
  });
  await admin("-n", "argocd", "annotate", "application", "referrals", "argocd.argoproj.io/refresh=normal");

  await change("rollback coupons", services.coupons);
  assert.equal(await fileOf(path), released);
  await eventually(
    "the release of referrals",
    async () =>
      JSON.stringify((await get("-n", "marketing", "deployment", "referrals")).spec).includes(":v3.1.0") || undefined,
  );

  // A release whose image is missing is undone by a second pull request, which nobody has to approve again.
  const known = (await pulls()).length;
  const bad = `set image coupons app=${imageOf("coupons", "v2-missing")} --undo-if-worse`;
  const undone = await requestChange(place, ana, bad);
  for (const approver of [ben, finn]) await approve(place, approver, undone);
  for (const index of [known, known + 1]) {
    const pull = await eventually("a pull request", async () => {
      const now = place.slack.messages(undone.channel).find(({ ts }) => ts === undone.ts) ?? undone;
      assert.doesNotMatch(messageText(now), /NOT undone|No undo/);
      return (await pulls())[index];
    });
    await git("POST", `/statuses/${textAt(pull, "head", "sha")}`, { context: "ci", state: "success" });
  }
  assert.match(await cardSaying(place, undone, /Undone and verified|NOT undone|not confirmed/), /Undone and/);
  assert.equal(await fileOf(overlay), overlayOf(services.coupons));
  assert.equal(syncedRevisions(await appOf("coupons")).at(-1), await head());
  await git("PATCH", "/branch_protections/main", { required_approvals: 1 });
  assert.match(await sendCommand(place, ana, bad), /could not merge the undo.*requires a review/s);
  assert.ok(!JSON.stringify([place.faults, place.slack.calls()]).includes(gitea.token));
  assert.deepEqual(
    place.faults.filter((line) => line.startsWith("error")),
    [],
  );
});
