// Checks that an outside system's data can be told apart by cluster.
import { labelValues, mixedWarning, narrowToCluster } from "../../core/config/cluster-scope.ts";
import { defaultLabel } from "../../core/config/covered-clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { OpenedInstance } from "../../integrations/system/open.ts";
import type { ListedSystem } from "../../integrations/system/over-nats.ts";
import { takesClusterLabel } from "../../integrations/system/section.ts";
import { type Finding, warn } from "./finding.ts";

/** Returns null if the configuration matches the server's data. */
export async function checkClusterLabel(system: ListedSystem, opened: OpenedInstance): Promise<Finding | null> {
  if (!takesClusterLabel(system)) return null;
  const { called, title, clusterScope: scope, port } = opened;
  const view = narrowToCluster(scope, null);
  if (mixedWarning(title, view) !== null)
    return warn(
      called,
      `It may hold data of ${scope.clusters.join(", ")}, and has no clusterLabel to tell them apart.`,
      "Set clusterLabel to the label that names the cluster. If it serves one cluster, name that in clusters.",
    );
  const values = await system.labelValues?.(port, scope.label ?? defaultLabel);
  return values === undefined || isRefusal(values) ? null : checkLabelValues(opened, values);
}

/** `values` are the values of the cluster label in the server's recent data. */
export function checkLabelValues(
  { called, system, clusterScope: scope }: OpenedInstance,
  values: readonly string[],
): Finding | null {
  const valueList = values.slice(0, 10).join(", ");
  if (scope.label === null) {
    const message = `Its label ${defaultLabel} has several values (${valueList}), and queries mix them.`;
    return values.length > 1
      ? warn(called, message, `If these are clusters, set clusterLabel: ${defaultLabel}.`)
      : null;
  }
  const missing = scope.clusters.filter(
    (cluster) => !labelValues(scope, cluster).some((value) => values.includes(value)),
  );
  if (missing.length === 0) return null;
  return warn(
    called,
    `Its label ${scope.label} has no value for ${missing.join(", ")}, so queries about that find nothing.`,
    values.length === 0
      ? `Remove clusterLabel or correct it.${system === "prometheus" ? " A Prometheus does not match queries against its own external labels." : ""}`
      : `Add the right value to clusterAliases. It has: ${valueList}.`,
  );
}
