// Runs the commands that `countersign init` prints for the chart, as they stand, on a real API server. Then it starts the
// bot with what the cluster holds, and lets an alert open an incident.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { parse, stringify } from "yaml";
import { reloadableConfig } from "../../demo/bot.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { startBot } from "../../src/app/start-bot.ts";
import { openLog } from "../../src/cli/log.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { finn } from "../support/test-env.ts";

test("init's commands install the chart, add alerts, and an alert opens an incident", async (t) => {
  const cluster = await startTestCluster({ name: "chart", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  const slack = await startLocalSlack({ port: 0, limits: "off" });
  const stops = [() => slack.stop(), () => cluster.stop()];
  t.after(async () => {
    for (const stop of stops) await stop();
  });
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  await Promise.all(["shop", "monitoring"].map((name) => createNamespace(cluster, name)));
  await admin("-n", "shop", "create", "deployment", "checkout", "--image=registry.test/checkout:v42-broken");

  const directory = temporaryDirectory(t);
  const bin = join(temporaryDirectory(t), "bin");
  mkdirSync(bin);
  for (const [name, program] of await programsFor({ environment: process.env, say: () => undefined }, [
    "kubectl",
    "helm",
  ]))
    symlinkSync(program, join(bin, name));
  // The image has its own tests: test/deploy/image.real.ts.
  writeFileSync(join(bin, "docker"), "#!/bin/sh\n", { mode: 0o755 });
  const env = {
    PATH: [bin, process.env.PATH].join(delimiter),
    HOME: directory,
    KUBECONFIG: cluster.kubeconfig("admin"),
    SLACK_API_URL: slack.apiUrl,
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_APP_TOKEN: slack.appToken,
  };
  const shell = async (script: string) =>
    (await promisify(execFile)("/bin/sh", ["-ec", script], { cwd: directory, env })).stdout;
  const initAndFollow = async (flags: string): Promise<void> => {
    const [, steps = ""] = (await shell(`${process.execPath} ${resolve("src/cli.ts")} init ${flags}`)).split(
      "\nNext:\n",
    );
    await shell(
      steps
        .split("\n")
        // No pod runs here that could give its keys.
        .filter((line) => line.startsWith("   ") && !line.includes("backup --keys"))
        .join("\n"),
    );
  };

  // The test bed has rights for the same account. They would hide a missing one.
  await admin("get", "clusterrolebindings", "-o", "json").then(async (text) => {
    const bound = JSON.parse(text).items.filter((one: object) => JSON.stringify(one).includes('"name":"countersign"'));
    for (const { metadata } of bound) await admin("delete", "clusterrolebinding", metadata.name);
  });
  await admin("delete", "clusterrole", "countersign", "--ignore-not-found");
  await admin("delete", "namespace", "countersign", "--ignore-not-found", "--timeout=60s");
  await initAndFollow(
    "--runs-on cluster --image registry.example/countersign --policy one-approval --name production --engineers @platform --approvers ben,chloe --jobs apply,delete",
  );
  await initAndFollow("--add kind roles rolebindings --namespaces shop --overwrite");
  await initAndFollow("--add alerts --on-call finn --overwrite");
  await admin("get", "validatingadmissionpolicybinding/limits.countersign");
  await admin("-n", "shop", "auth", "can-i", "create", "roles", "--as=system:serviceaccount:countersign:countersign");
  assert.doesNotMatch(await admin("-n", "countersign", "get", "deployments", "-o", "name"), /reaper/);

  const stored = async (namespace: string, object: string) =>
    JSON.parse(await admin("-n", namespace, "get", object, "-o", "json")).data;
  const decoded = (text: string): string => Buffer.from(text, "base64").toString();
  const secrets = await stored("countersign", "secret/countersign");
  const named = await admin(
    "-n",
    "countersign",
    "get",
    "deployment/countersign",
    "-o",
    "jsonpath={..secretKeyRef.key}",
  );
  assert.deepEqual(named.split(" ").toSorted(), Object.keys(secrets));
  await admin("-n", "countersign", "get", "service/countersign");

  // No container runs here, so this process takes the pod's place, with its configuration, Secret and service account.
  const kubeconfig = join(directory, "pod.kubeconfig");
  const token = (await admin("-n", "countersign", "create", "token", "countersign")).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "pod", user: "pod", token }], "pod"));
  const inPod = parse((await stored("countersign", "configmap/countersign-config"))["countersign.yaml"]);
  const here = {
    clusters: [{ ...inPod.clusters[0], inCluster: undefined, kubeconfig }],
    dataDirectory: join(directory, "data"),
    audit: { checkpoints: join(directory, "checkpoints") },
    http: { port: 0 },
    operations: { port: 0 },
  };
  writeFileSync(join(directory, "pod.yaml"), stringify({ ...inPod, ...here }));
  const secret = (name: string): string => decoded(secrets[name] ?? "");
  const bot = await startBot({
    ...reloadableConfig(join(directory, "pod.yaml")),
    log: openLog("error"),
    secrets: {
      botToken: secret("SLACK_BOT_TOKEN"),
      appToken: secret("SLACK_APP_TOKEN"),
      signingSecret: null,
      apiUrl: slack.apiUrl,
      named: secret,
    },
  });
  stops.unshift(() => bot.stop());

  const [webhook] = parse(readFileSync(join(directory, "alertmanager-receiver.yaml"), "utf8")).receivers[0]
    .webhook_configs;
  const labels = { alertname: "KubePodCrashLooping", severity: "critical", namespace: "shop", deployment: "checkout" };
  const alert = {
    status: "firing",
    fingerprint: "0123456789abcdef",
    startsAt: new Date().toISOString(),
    labels,
    annotations: {},
  };
  const answer = await fetch(`http://127.0.0.1:${bot.port}${new URL(webhook.url).pathname}`, {
    method: "POST",
    headers: {
      authorization: `Bearer ${decoded((await stored("monitoring", "secret/countersign-alerts")).token).trim()}`,
      "content-type": "application/json",
    },
    body: JSON.stringify({ version: "4", status: "firing", groupKey: "{}:{}", alerts: [alert] }),
  });
  assert.equal(answer.status, 200);
  const seen = (): string => JSON.stringify(slack.messages("#inc-1-checkout").map(({ blocks }) => blocks));
  await until({ what: "the call and the diagnosis", withinMs: 60_000 }, async () => {
    assert.ok(slack.channel("#inc-1-checkout")?.members.includes(finn));
    assert.match(seen(), /Likely cause.*ends with exit code 1/);
    return true;
  });
});
