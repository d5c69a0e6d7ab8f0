// Starts a local Slack and a sample cluster, and runs `countersign doctor` on a configuration for them.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { runCli } from "./capture.ts";
import { type ConfigParts, configText } from "./config.ts";

const RBAC = "rbac.authorization.k8s.io";
export const role = (rules: readonly object[]): readonly JsonObject[] => [
  { apiVersion: `${RBAC}/v1`, kind: "ClusterRole", metadata: { name: "bot" }, rules } as unknown as JsonObject,
  {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "bot" },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "bot" },
    subjects: [{ apiGroup: RBAC, kind: "User", name: "bot" }],
  },
];
export const all = { apiGroups: ["", "apps", "autoscaling", "policy", "metrics.k8s.io"], resources: ["*"] };
export const enough = [
  { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch", "create", "patch", "delete"] },
];

interface House {
  readonly slack: LocalSlack;
  readonly cluster: SampleCluster;
  readonly directory: string;
  doctor(env?: Readonly<Record<string, string>>): Promise<{ code: number; out: string }>;
}

export async function house(
  t: TestContext,
  parts: Partial<ConfigParts> & { readonly rights?: readonly object[] } = {},
): Promise<House> {
  const directory = temporaryDirectory(t);
  const slack = await startLocalSlack({ port: 0, limits: "off" });
  const cluster = await startSampleCluster({
    tokens: { "bot-token": { user: "bot" } },
    seed: role(parts.rights ?? enough),
  });
  t.after(() => Promise.all([slack.stop(), cluster.stop()]));
  const kubeconfig = join(directory, "kubeconfig");
  cluster.kubeconfig("bot", kubeconfig);
  const file = join(directory, "countersign.yaml");
  const text = configText({
    dataDirectory: join(directory, "data"),
    checkpoints: join(directory, "outside"),
    clusters: `  - { name: sample, environment: test, kubeconfig: ${kubeconfig} }`,
    ...parts,
  });
  writeFileSync(file, text);
  return {
    slack,
    cluster,
    directory,
    async doctor(env = {}) {
      const tokens = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
      const { code, out, err } = await runCli(["doctor", "--config", file], { ...tokens, ...env });
      assert.equal(err, "");
      return { code, out };
    },
  };
}
