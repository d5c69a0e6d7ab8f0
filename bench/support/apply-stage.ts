// Starts what the `apply` benchmark needs: the real control plane, the local Slack, and the built program.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { heapFlags } from "../../src/cli/heap.ts";
import { startTestCluster } from "../../test/cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../../test/cluster/test-cluster.ts";
import { type BotEnv, startBotEnv, type Teardown } from "../../test/support/test-env.ts";
import { builtProgram } from "../compile.ts";
import { type Shipped, startShipped, withoutSlackRates } from "../shipped.ts";

export interface ApplyStage {
  readonly cluster: TestCluster;
  readonly env: BotEnv;
  readonly bot: Shipped;
}

/** The chart's default limit. */
export const memoryLimitBytes = 2 ** 30;

/** What the requests restart that are voted on beside an apply. */
export const otherWorkload = "apply-other/web";

export async function startApplyStage(teardown: Teardown, profile: string | undefined): Promise<ApplyStage> {
  const cli = await builtProgram();
  const cluster = await startTestCluster();
  teardown.after(() => cluster.stop());
  await createNamespace(cluster, "apply-other");
  await output(
    cluster.kubectl("admin", ..."-n apply-other create deployment web --image=registry.test/app:v1".split(" ")),
  );

  const env = await startBotEnv(teardown, {
    directory: mkdtempSync(join(tmpdir(), "countersign-bench-")),
    kubeconfig: cluster.kubeconfig("admin"),
    context: cluster.name,
    config: (text) => `${text}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`,
  });

  const { apiUrl, botToken, appToken } = env.slack;
  const [oldSpace] = heapFlags(memoryLimitBytes, "");
  const profiling = profile === undefined ? "" : ` --cpu-prof --cpu-prof-dir=${JSON.stringify(profile)}`;
  const bot = await startShipped(withoutSlackRates(cli, join(env.directory, "program")), env.configFile, {
    SLACK_API_URL: apiUrl,
    SLACK_BOT_TOKEN: botToken,
    SLACK_APP_TOKEN: appToken,
    NODE_OPTIONS: `${oldSpace}${profiling}`,
  });
  teardown.after(() => bot.stop());
  await env.slack.waitForConnections(1);
  return { cluster, env, bot };
}
