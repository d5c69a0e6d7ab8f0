// Installs a bot with the real Helm and the RBAC that `countersign rbac --write` saves, and asks the server what was installed.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { type Json, listAt } from "../../src/core/json/json.ts";
import { runCli } from "../cli/capture.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { chartDirectory, documentsOf, openChart, secretsFor } from "./chart.ts";

export interface Install {
  readonly namespace: string;
  readonly config: string;
  readonly flags?: readonly string[];
}

export async function installer(t: TestContext, cluster: TestCluster) {
  const chart = await openChart();
  const kubeconfig = cluster.kubeconfig("admin");
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));

  /** Installs or upgrades, as `init` has set it up. */
  async function upgrade({ namespace, config, flags = [] }: Install) {
    const configFile = writeTemporaryFile(t, "countersign.yaml", config);
    const file = join(dirname(configFile), "rbac-production.yaml");
    const bot = { kind: "ServiceAccount", namespace, name: "countersign" };
    writeFileSync(file, `# For the next countersign init: ${JSON.stringify({ bot, constrained: true })}\n`);
    const { code, err } = await runCli(["rbac", "--config", configFile, "--write", ...flags]);
    assert.equal(code, 0, err);
    const rbac = readFileSync(file, "utf8");
    const values = { config, secrets: secretsFor("SLACK_BOT_TOKEN", "SLACK_APP_TOKEN"), rbac: { objects: rbac } };
    const args = ["upgrade", "--install", "countersign", chartDirectory, "-n", namespace, "--create-namespace"];
    return { ...(await chart.helm(kubeconfig, args, values)), rbac, configFile };
  }

  async function install(what: Install) {
    const done = await upgrade(what);
    assert.equal(done.code, 0, done.stderr);
    const objects = documentsOf(await chart.manifest(kubeconfig, "countersign", what.namespace));
    return { ...done, objects };
  }

  async function kubeconfigOf(namespace: string, account: string): Promise<string> {
    const token = (await admin("-n", namespace, "create", "token", account)).trim();
    return writeTemporaryFile(t, "kubeconfig", kubeconfigText(cluster, [{ context: "it", user: "it", token }], "it"));
  }

  /** One pass of a release's reaper, with its arguments and its account. */
  async function reap(namespace: string, name: string): Promise<void> {
    const deployment: Json = JSON.parse(await admin("-n", namespace, "get", "deployment", name, "-o", "json"));
    const args = listAt(deployment, "spec", "template", "spec", "containers", 0, "args").map(String);
    const words = [...args, "--once", "--kubeconfig", await kubeconfigOf(namespace, name)];
    const { code, err } = await runCli(words, { COUNTERSIGN_LOG_LEVEL: "error" });
    assert.equal(code, 0, err);
  }

  /** A binding as `grant` makes it. */
  async function grant(namespace: string, name: string, { label, seconds }: { label: string; seconds: number }) {
    const annotations = { "countersign.dev/expires-after": `${seconds}s` };
    const binding = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "RoleBinding",
      metadata: { name, namespace, labels: { [label]: "r-0000000" }, annotations },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
    };
    await output(cluster.kubectlWithInput("admin", JSON.stringify(binding), "create", "-f", "-"));
  }

  const uninstall = (namespace: string) => chart.uninstall(kubeconfig, "countersign", namespace);
  const exists = async (...what: readonly string[]) =>
    (await admin("get", ...what, "--ignore-not-found", "-o", "name")) !== "";
  return { admin, upgrade, install, uninstall, kubeconfigOf, reap, grant, exists };
}
