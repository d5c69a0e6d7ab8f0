// The cluster labels and aliases by which alerts are read, from the webhook and from Alertmanager's list alike.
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
