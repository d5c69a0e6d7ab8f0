// Checks that Alertmanager's webhook has its token, and says which cluster an unlabelled alert gets.
import { clusterOfLabels } from "../../core/config/cluster-scope.ts";
import type { Config } from "../../core/config/config.ts";
import { webhookSenders } from "../../core/config/covered-clusters.ts";
import { webhookToken } from "../../features/incidents/webhook-token.ts";
import { alertmanager } from "../../integrations/alertmanager/index.ts";
import { configuredServers } from "../../integrations/system/open.ts";
import { type Check, fail, ok } from "./finding.ts";

const topic = "alert webhook";

/** Returns "" if the configuration has only one cluster. */
function formatUnlabelledAlertNote(config: Config): string {
  const clusterNames = config.clusters.map(({ name }) => name);
  if (clusterNames.length < 2) return "";
  const servers = configuredServers(alertmanager, config).flatMap(({ clusterScope }) => clusterScope ?? []);
  const found = clusterOfLabels(webhookSenders(config.incidents.alerts ?? {}, servers, clusterNames), {});
  return typeof found === "string"
    ? ` An alert without a cluster label belongs to ${found}.`
    : ` An alert without the label ${found.label} has an unknown cluster, and gets no diagnosis.`;
}

export const checkWebhook: Check = async ({ config, secrets }) => {
  try {
    return webhookToken(config, secrets) === null
      ? []
      : [ok(topic, `Its token is set.${formatUnlabelledAlertNote(config)}`)];
  } catch (error) {
    return [
      fail(
        topic,
        `${(error as Error).message}.`,
        "Give the bot and Alertmanager the same token, for example from: openssl rand -hex 24",
      ),
    ];
  }
};
