// Derives from a server's settings which clusters it covers, and by which label.

/** The configured clusters of one server. */
export interface ClusterScope {
  /** The clusters whose data it may hold. */
  readonly clusters: readonly string[];
  /** All clusters of the configuration. */
  readonly known: readonly string[];
  /** null: none is configured, so queries get no matcher. */
  readonly label: string | null;
  /** Value of the label → cluster. */
  readonly aliases: Readonly<Record<string, string>>;
}

/** The label of kubernetes-mixin. Alerts are read by it even where no label is configured. */
export const defaultLabel = "cluster";

export interface ClusterSettings {
  /** Absent or empty: any cluster. */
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

/** An alert may come from any Alertmanager, as the webhook can't tell which calls it. Its own `clusters` override theirs. */
export function webhookSenders(
  own: ClusterSettings,
  alertmanagers: readonly ClusterScope[],
  known: readonly string[],
): readonly ClusterScope[] {
  const theirs = [...new Set(alertmanagers.flatMap(({ clusters }) => clusters))];
  const scope = buildClusterScope({ ...own, clusters: own.clusters ?? theirs }, known);
  const withDefaults = (sender: ClusterScope): ClusterScope => ({
    ...sender,
    clusters: scope.clusters,
    label: sender.label ?? scope.label,
  });
  const isRead = scope.label !== null || alertmanagers.length === 0;
  return [...(isRead ? [scope] : []), ...alertmanagers.map(withDefaults)];
}
