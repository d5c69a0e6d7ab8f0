// Releases a chart whose tag also feeds a hook and Jobs, on the real Gitea, Argo CD, helm and API server.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, test } from "node:test";
import { applicationOf, imageOf, manifestOf } from "../../demo/git/seed.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { installArgoCd } from "../cluster/argo-cd.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, messageText, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { runs } from "../support/git.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { startRealGitea } from "../support/real-gitea.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
// Its own: the controller would act on the applications of other tests.
const cluster = await startTestCluster({ name: "git-targets", environment: { ...process.env, TEST_KUBECONFIG: "" } });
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

const tag = "{{ .Values.image.tag }}";
const job = (name: string, annotations: string): string => `apiVersion: batch/v1
kind: Job
metadata:
  name: ${name}
  annotations: { ${annotations} }
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{ name: job, image: "${imageOf("coupons", tag)}" }]
`;
const files = {
  "apps/coupons/Chart.yaml": "apiVersion: v2\nname: coupons\nversion: 1.0.0\n",
  "apps/coupons/values.yaml": "image:\n  tag: v1\n",
  "apps/coupons/templates/deployment.yaml": manifestOf("coupons", tag),
  "apps/coupons/templates/jobs.yaml": [
    job("migrate", 'helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"'),
    job(`index-${tag}`, ""),
    job("warm", 'argocd.argoproj.io/sync-options: "Force=true,Replace=true"'),
  ].join("---\n"),
};

test("a release runs its hook and its Jobs, a rollback runs them again, and a failed hook fails the request", async (t) => {
  const [gitea, argo] = await Promise.all([startRealGitea(t), installArgoCd(t, cluster, { directory: home })]);
  const repoURL = await gitea.createRepository("deploy", files);
  const first = textAt(await gitea.api("GET", "/repos/acme/deploy/branches/main"), "commit", "id");
  const spec = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  await apply([
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace: "argocd" } },
    {
      apiVersion: "argoproj.io/v1alpha1",
      kind: "AppProject",
      metadata: { name: "default", namespace: "argocd" },
      spec,
    },
    { ...applicationOf("coupons", "manual", repoURL), operation: { sync: { revision: first } } },
    ...appRights("oidc:readers", ["get", "list"]),
  ]);
  await argo.startController();

  const token = (await admin("-n", "argocd", "create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const repositories = [{ name: "acme/deploy", delivery: "commit" }];
  const server = { url: gitea.url, tokenEnv: "GITEA_TOKEN", allowPrivateNetwork: true, repositories };
  const config = (text: string) => `${withMapping(oneApproval(text))}gitea: ${JSON.stringify([server])}\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  await apply(
    await printedRights(["--config", place.configFile, "--namespaces", "argocd,marketing", "--bot", "argocd/bot"]),
  );
  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const { botToken, appToken, apiUrl } = place.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, secrets });
  const app = () => get("-n", "argocd", "application", "coupons");
  await until({ what: "the first sync", withinMs: 180_000, everyMs: 1_000, hopeless: argo.ended }, async () =>
    runs(await app(), first) ? true : undefined,
  ).catch(async (cause) => {
    throw new Error(JSON.stringify((await app()).status), { cause });
  });

  /** Returns the card before the vote and at its end, and the tag of each workload that the cluster then has. */
  async function change(command: string, meanwhile = async () => {}) {
    const card = await requestChange(place, ana, command);
    await approve(place, ben, card);
    await meanwhile();
    const end = await waitForCardText(place, card, /is done and verified|failed/);
    const tags = listAt(await get("-n", "marketing", "deployments,jobs"), "items").map((one) => [
      textAt(one, "metadata", "name"),
      textAt(one, "spec", "template", "spec", "containers", 0, "image").split(":")[1],
    ]);
    return { card: messageText(card), end, tags: Object.fromEntries(tags) };
  }

  const released = await change(`set image marketing/coupons app=${imageOf("coupons", "v2")}`);
  for (const name of ["migrate", "index-v2", "warm"])
    assert.ok(released.card.includes(`Job ${name} will run with the new image coupons:v2.`), released.card);
  assert.match(released.end, /is done and verified/);
  assert.deepEqual(released.tags, { coupons: "v2", "index-v1": "v1", "index-v2": "v2", warm: "v2" });

  const back = await change("rollback marketing/coupons");
  assert.match(back.card, /Job migrate will run again with the earlier image coupons:v1\..*Job index-v1 is still in/s);
  assert.match(back.end, /is done and verified/);
  assert.deepEqual(back.tags, { coupons: "v1", "index-v1": "v1", "index-v2": "v2", warm: "v1" });

  const failed = await change(`set image marketing/coupons app=${imageOf("coupons", "missing")}`, async () => {
    // The hook's pod waits for that image, until it is told to fail.
    const pods = ["-n", "marketing", "pods", "-l", "job-name=migrate", "--field-selector=status.phase=Pending"];
    await until(
      { what: "the hook's pod", withinMs: 180_000, everyMs: 1_000 },
      async () => (await get(...pods)).items[0],
    );
    await admin("annotate", ...pods, "countersign.test/fate=fail");
  });
  assert.match(failed.end, /The sync of .*coupons failed\. Its PreSync hook Job migrate failed/);
  assert.deepEqual(failed.tags, { ...back.tags, migrate: "missing" });

  // An update of a Job's pods is refused, which is why `Replace=true` alone does not do.
  const warm = JSON.stringify(await get("-n", "marketing", "job", "warm")).replaceAll("coupons:v1", "coupons:v2");
  await assert.rejects(output(cluster.kubectlWithInput("admin", warm, "replace", "-f", "-")), /immutable/);
});
