// Defines the config keys `clusterLabel` and `clusterAliases`, shared by outside systems and the alert webhook.

import { mapAt } from "../json/json.ts";
import { type ClusterScope, defaultLabel } from "./cluster-scope.ts";
import * as s from "./settings.ts";

/** Enough for an ARN. Zipkin's queries can't quote a space or an equals sign. */
const aliasPattern = /^[\w.:/@-]{1,200}$/;

const clusterAliases = s.map(
  "Values of the cluster label that are not a cluster's name, each with the cluster that it means.",
  s.text("A cluster.", { examples: ["production"] }),
  {
    check: (written) =>
      Object.keys(mapAt(written))
        .filter((value) => !aliasPattern.test(value))
        .map((came) => ({ path: [came], says: "An alias has letters, digits and _ . : / @ - only.", came })),
  },
);

const keysWith = (pattern: string, example: string) => ({
  clusterLabel: s.kind<string>({ type: "string", pattern })(
    "The label, field or variable that names the cluster. Default: `cluster` where `clusterAliases` is set. With neither key, queries get no cluster matcher.",
    { examples: [example] },
  ),
  clusterAliases,
});

/** For Prometheus's labels and Grafana's variables. */
export const clusterLabelKeys = keysWith("^[A-Za-z_][A-Za-z0-9_]{0,127}$", "cluster");
/** For fields of logs and attributes of spans, whose names may have dots. */
export const clusterFieldKeys = keysWith("^[A-Za-z_][A-Za-z0-9_.-]{0,127}$", "k8s.cluster.name");

export interface ClusterSettings {
  /** Absent or empty: any cluster. */
  readonly clusters?: readonly string[];
  readonly clusterLabel?: string;
  readonly clusterAliases?: Readonly<Record<string, string>>;
}

export function scopeOf(settings: ClusterSettings, known: readonly string[]): ClusterScope {
  const { clusters = [], clusterLabel, clusterAliases: aliases } = settings;
  return {
    clusters: clusters.length === 0 ? known : clusters,
    known,
    label: clusterLabel ?? (aliases === undefined ? null : defaultLabel),
    aliases: aliases ?? {},
  };
}

/** The webhook can't tell which Alertmanager calls it, so an alert may come from any of them. Its own `clusters` replace theirs. */
export function webhookSenders(
  own: ClusterSettings,
  alertmanagers: readonly ClusterScope[],
  known: readonly string[],
): readonly ClusterScope[] {
  const theirs = [...new Set(alertmanagers.flatMap(({ clusters }) => clusters))];
  const scope = scopeOf({ ...own, clusters: own.clusters ?? theirs }, known);
  const withDefaults = (one: ClusterScope): ClusterScope => ({
    ...one,
    clusters: scope.clusters,
    label: one.label ?? scope.label,
  });
  const isRead = scope.label !== null || alertmanagers.length === 0;
  return [...(isRead ? [scope] : []), ...alertmanagers.map(withDefaults)];
}
