// Tests on a real API server that the output of `countersign rbac` alone is enough for a bot without sign-in.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, before, type TestContext, test } from "node:test";
import { promisify } from "node:util";
import { runCli } from "../cli/capture.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { requestAndComplete, requestIn, sendCommand } from "../support/chat.ts";
import { ana, type BotEnv, ben, startBotEnv } from "../support/test-env.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));

/** A bot without any right, and two revisions of a Deployment. */
async function prepare(t: TestContext, namespace: string, changes: string): Promise<BotEnv> {
  const there = (...args: readonly string[]) => admin("-n", namespace, ...args);
  await createNamespace(cluster, namespace);
  await there("create", "serviceaccount", "bot");
  await there("create", "deployment", "web", "--image=registry.test/app:v1", "--replicas=2");
  await there("rollout", "status", "deployment/web", "--timeout=60s");
  await there("set", "image", "deployment/web", "app=registry.test/app:v2");
  await there("rollout", "status", "deployment/web", "--timeout=60s");
  const token = (await there("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = `dataDirectory: ${directory}/data
clusters: [{ name: production, environment: production, kubeconfig: ${kubeconfig} }]
channels: { approvals: "#platform-approvals", audit: "#countersign-audit" }
groups: [{ name: engineers, members: [${ana}] }, { name: platform, members: [${ben}] }]
policy:
  rules:
    - { name: look, when: { actions: [read, own] }, allow: true }
    - { name: change, when: { ${changes}, groups: engineers }, approvals: { count: 1, from: platform } }
audit: { checkpoints: ${directory}/checkpoints }
`;
  return startBotEnv(t, { directory, kubeconfig, context: "bot", config: () => config });
}

async function applyPrinted({ configFile }: BotEnv, namespace: string, ...flags: readonly string[]): Promise<void> {
  const { out } = await runCli(["rbac", "--config", configFile, "--bot", `${namespace}/bot`, ...flags]);
  // The test bed has a bot whose role has this name already; ours stands beside it.
  const text = out.replaceAll(/^( {2}name: "?)countersign/gm, `$1${namespace}`);
  await output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
}

/** The authorizer learns of a role a moment after it was stored. */
function doctorSays({ slack, configFile }: BotEnv, wanted: RegExp): Promise<string> {
  const env = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  return until({ what: `doctor to say ${wanted.source}`, withinMs: 20_000 }, async () => {
    const { out } = await runCli(["doctor", "--config", configFile], env);
    return wanted.test(out) ? out : undefined;
  });
}

async function work(place: BotEnv, namespace: string): Promise<void> {
  await place.startBot();
  await until({ what: "the caches", withinMs: 20_000 }, async () =>
    (await sendCommand(place, ana, `status ${namespace}`)).includes("web") ? true : undefined,
  );
  for (const verb of ["status", "diagnose", "logs", "history", "events", "describe", "changes"]) {
    const answer = await sendCommand(place, ana, `${verb} ${namespace}/deployment/web`);
    assert.match(answer, /web/);
    assert.doesNotMatch(answer, /Forbidden by|no permission|may not read|Internal error/, verb);
  }
  for (const change of ["rollback WEB", "scale WEB 3", "restart WEB"])
    await requestAndComplete(place, ana, change.replace("WEB", `${namespace}/deployment/web`));
  const shown = await admin("-n", namespace, "get", "deploy/web", "-o", "jsonpath={.spec.replicas} {..image}");
  assert.equal(shown, "3 registry.test/app:v1");
}

const may = async (namespace: string, ...what: readonly string[]): Promise<boolean> =>
  (await cluster.kubectl("admin", "auth", "can-i", `--as=system:serviceaccount:${namespace}:bot`, ...what)).code === 0;

test("Guarantee (kubernetes): Without sign-in, the printed RBAC alone lets the bot read, restart, scale and roll back", async (t) => {
  const namespace = "own-everywhere";
  const place = await prepare(t, namespace, "actions: change");
  await doctorSays(
    place,
    /^FAIL {2}rights in production: .* and \d+ more\.\n.*countersign rbac --cluster production --bot own-everywhere\/bot$/m,
  );
  await applyPrinted(place, namespace);
  assert.doesNotMatch(await doctorSays(place, /^ok {4}rights in production/m), /^FAIL|^warn {2}(rights|imperson)/m);
  await work(place, namespace);
  assert.equal(await may(namespace, "list", "secrets", "-n", namespace), false);
});

test("with --namespaces it works there alone, and a verb that the policy gains later says what to do", async (t) => {
  const namespace = "own-narrow";
  const place = await prepare(t, namespace, "verbs: [restart, scale, rollback, policy apply]");
  await applyPrinted(place, namespace, "--namespaces", namespace);
  assert.doesNotMatch(await doctorSays(place, /^ok {4}rights in production: .*, in own-narrow\.$/m), /^FAIL/m);
  assert.equal(await may(namespace, "patch", "deployments", "-n", "default"), false);
  assert.equal(await may(namespace, "get", "pods", "--subresource=log", "-n", "default"), false);
  await admin("-n", namespace, "create", "cronjob", "nightly", "--image=registry.test/app:v1", "--schedule=0 3 * * *");
  writeFileSync(place.configFile, readFileSync(place.configFile, "utf8").replace("[restart,", "[run, restart,"));
  await doctorSays(
    place,
    /^warn {2}rights in production: .*: run\. The bot has no permission to create jobs\.batch\.$/m,
  );
  await work(place, namespace);
  assert.match(await sendCommand(place, ana, `run ${namespace}/cronjob/nightly`), /policy has grown.*countersign rbac/);
});

test("a rule that names helm rollback is enough to roll a release back", async (t) => {
  const namespace = "own-helm";
  const program = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  process.env.PATH = `${dirname(program)}${delimiter}${process.env.PATH}`;
  const place = await prepare(t, namespace, "verbs: [rollback, helm rollback]");
  const chart = join(place.directory, "chart");
  mkdirSync(join(chart, "templates"), { recursive: true });
  writeFileSync(join(chart, "Chart.yaml"), "apiVersion: v2\nname: blog\nversion: 1.0.0\n");
  const deployment = await admin(
    "create",
    "deployment",
    "blog",
    "--image=registry.test/app:TAG",
    "--dry-run=client",
    "-o=yaml",
  );
  writeFileSync(join(chart, "templates", "all.yaml"), deployment.replace("TAG", "{{ .Values.tag }}"));
  const env = { HOME: place.directory, KUBECONFIG: cluster.kubeconfig("admin") };
  for (const tag of ["v1", "v2"])
    await promisify(execFile)(program, ["upgrade", "--install", "blog", chart, `--set=tag=${tag}`, "-n", namespace], {
      env,
    });
  await applyPrinted(place, namespace, "--namespaces", namespace);
  await doctorSays(place, /^ok {4}rights in production/m);
  await place.startBot();
  await requestAndComplete(place, ana, `helm rollback blog -n ${namespace}`);
  assert.equal(await admin("-n", namespace, "get", "deploy/blog", "-o", "jsonpath={..image}"), "registry.test/app:v1");
  assert.equal(await may(namespace, "list", "secrets", "-n", "default"), false);
});

test("a mapped person gets access that works with their own kubeconfig, and the bot can't act as them", async (t) => {
  const namespace = "own-grants";
  const place = await prepare(t, namespace, "verbs: [grant, extend]");
  const access = `access: { clusterUsers: { ${ana}: stranger }, roles: [{ name: view, title: View, clusterRole: view }] }`;
  writeFileSync(place.configFile, `${readFileSync(place.configFile, "utf8")}${access}\n`);
  await applyPrinted(place, namespace, "--namespaces", namespace);
  assert.doesNotMatch(await doctorSays(place, /^ok {4}rights in production/m), /Nobody can get/);
  assert.equal(await may(namespace, "impersonate", "users/stranger"), false);
  const canRead = async () => (await cluster.kubectl("stranger", "-n", namespace, "get", "pods")).code === 0;
  await place.startBot();
  assert.equal(await canRead(), false);
  await requestAndComplete(place, ana, `grant me view on production:${namespace}/ for 1h because of a bug`);
  const id = requestIn(await sendCommand(place, ana, "grants me"));
  await requestAndComplete(place, ana, `extend ${id} for 1h because it takes longer`);
  assert.equal(await canRead(), true);
  assert.match(await sendCommand(place, ana, `revoke ${id}`), /is revoked/);
  assert.equal(await canRead(), false);
});
