// Derives from a server's settings which clusters it covers, and by which label.

/** The configured clusters of one server. */
export interface ClusterScope {
  /** The clusters whose data it may hold. */
  readonly clusters: readonly string[];
  /** All clusters of the configuration. */
  readonly known: readonly string[];
  /** The label that names the cluster. It is null if none is configured, and queries then get no matcher. */
  readonly label: string | null;
  /** Maps each value of the label to a cluster. */
  readonly aliases: Readonly<Record<string, string>>;
}

/** The label of kubernetes-mixin. Alerts are read by it even where no label is configured. */
export const defaultLabel = "cluster";

export interface ClusterSettings {
  /** If this is absent or empty, the server may hold data of any cluster. */
  readonly clusters?: readonly string[];
  readonly clusterLabel?: string;
  readonly clusterAliases?: Readonly<Record<string, string>>;
}

export function buildClusterScope(settings: ClusterSettings, known: readonly string[]): ClusterScope {
  const { clusters = [], clusterLabel, clusterAliases: aliases } = settings;
  return {
    clusters: clusters.length === 0 ? known : clusters,
    known,
    label: clusterLabel ?? (aliases === undefined ? null : defaultLabel),
    aliases: aliases ?? {},
  };
}

/** Returns every possible sender, since the webhook can't tell which Alertmanager calls. Its own `clusters` override theirs. */
export function webhookSenders(
  webhook: ClusterSettings,
  alertmanagers: readonly ClusterScope[],
  known: readonly string[],
): readonly ClusterScope[] {
  const senderClusters = [...new Set(alertmanagers.flatMap(({ clusters }) => clusters))];
  const scope = buildClusterScope({ ...webhook, clusters: webhook.clusters ?? senderClusters }, known);
  const withDefaults = (sender: ClusterScope): ClusterScope => ({
    ...sender,
    clusters: scope.clusters,
    label: sender.label ?? scope.label,
  });
  const usesOwnScope = scope.label !== null || alertmanagers.length === 0;
  return [...(usesOwnScope ? [scope] : []), ...alertmanagers.map(withDefaults)];
}
