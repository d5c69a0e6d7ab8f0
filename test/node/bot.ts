// Starts the bot from the sources on the real node, with only the rights that `countersign rbac` prints.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { defaultMinUptimeMs } from "../../src/dispatch/new-pods/stay-up.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { printedRights } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { type BotEnv, type BotEnvOptions, startBotEnv } from "../support/test-env.ts";

/** Waits until `check` no longer throws. Many checks start kubectl, so it tries only once a second. */
export function eventually(what: string, check: () => unknown) {
  return until({ what, withinMs: 240_000, everyMs: 1_000 }, async () => (await check()) ?? true);
}

export function apply(cluster: TestCluster, items: readonly object[]): Promise<string> {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  return output(cluster.kubectlWithInput("admin", list, "apply", "-f", "-"));
}

/** Creates the account `default/bot`, and a folder with its kubeconfig. */
export async function createBotAccount(cluster: TestCluster): Promise<BotEnvOptions> {
  await apply(cluster, [{ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace: "default" } }]);
  const token = (await output(cluster.kubectl("admin", "-n", "default", "create", "token", "bot"))).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-node-"));
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  return { directory, kubeconfig, context: "bot" };
}

/** `edit` gets the text of the demo's configuration. */
export async function startBotOnNode(
  t: TestContext,
  cluster: TestCluster,
  edit: (config: string) => string,
): Promise<BotEnv> {
  const config = (text: string) => `${edit(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
  const place = await startBotEnv(t, { ...(await createBotAccount(cluster)), config });
  t.after(() => cluster.stop());
  await apply(cluster, await printedRights(["--config", place.configFile, "--bot", "default/bot"]));
  await place.startBot({ pace: noRateLimit, minUptimeMs: defaultMinUptimeMs });
  return place;
}
