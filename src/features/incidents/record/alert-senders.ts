// Lists the cluster labels and aliases that map alerts to clusters, for the webhook and Alertmanager's list.
import type { ClusterScope } from "../../../core/config/cluster-scope.ts";
import { webhookSenders } from "../../../core/config/cluster-settings.ts";
import type { Deps } from "../../../dispatch/deps.ts";

export function alertSenders({
  inForce,
  systems,
  clusters,
}: Pick<Deps, "inForce" | "systems" | "clusters">): readonly ClusterScope[] {
  return webhookSenders(
    inForce().incidents.alerts ?? {},
    systems.instances("alertmanager").map(({ clusterScope }) => clusterScope),
    clusters.all().map(({ name }) => name),
  );
}
