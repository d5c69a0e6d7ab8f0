// Tells which cluster an outside system's data belongs to, by the system's cluster label and aliases.

import { type Refusal, refuse } from "../refusal.ts";
import type { ClusterScope } from "./covered-clusters.ts";
import { defaultLabel } from "./covered-clusters.ts";

type Labels = Readonly<Record<string, string>>;

/** Matches data whose label has one of the values. */
export interface ClusterMatcher {
  readonly label: string;
  readonly values: readonly string[];
}

/** The clusters that a server's answer covers when it is asked about one cluster. */
export interface ClusterView {
  readonly scope: ClusterScope;
  /** The clusters whose data the answer may hold. */
  readonly clusters: readonly string[];
  readonly matcher: ClusterMatcher | null;
}

/** The label that names no configured cluster. `value` is "" where it is missing. */
export interface UnknownCluster {
  readonly label: string;
  readonly value: string;
}

export const emptyScope: ClusterScope = { clusters: [], known: [], label: null, aliases: {} };
/** The view of a port that is not narrowed to a cluster. */
export const emptyView: ClusterView = { scope: emptyScope, clusters: [], matcher: null };

/** If the server can't filter by cluster, the view covers all of its clusters. */
export function narrowToCluster(scope: ClusterScope, cluster: string | null): ClusterView {
  const { label } = scope;
  if (label === null) return { scope, clusters: scope.clusters, matcher: null };
  const clusters = cluster !== null && scope.clusters.includes(cluster) ? [cluster] : scope.clusters;
  return { scope, clusters, matcher: { label, values: clusters.flatMap((name) => labelValues(scope, name)) } };
}

/** The aliases of a cluster, then its name, unless that name is an alias itself. */
export function labelValues({ aliases }: ClusterScope, cluster: string): readonly string[] {
  const aliasValues = Object.keys(aliases).filter((value) => aliases[value] === cluster);
  return Object.hasOwn(aliases, cluster) ? aliasValues : [...aliasValues, cluster];
}

/** An RE2 pattern that fits these values and no others. */
export const valuesPattern = (values: readonly string[]): string =>
  values.map((value) => value.replaceAll(/[\\.+*?()|[\]{}^$]/g, "\\$&")).join("|");

function findCluster({ aliases, known }: ClusterScope, value: string): string | null {
  if (Object.hasOwn(aliases, value)) return aliases[value] ?? null;
  return known.includes(value) ? value : null;
}

/** `senders` are the servers that may have sent these labels. Never guesses between two clusters. */
export function clusterOfLabels(senders: readonly ClusterScope[], labels: Labels): string | UnknownCluster {
  const read = (label: string): string => (Object.hasOwn(labels, label) ? (labels[label] ?? "") : "");
  const readings = senders.map((scope) => {
    const label = scope.label ?? defaultLabel;
    return { scope, label, value: read(label) };
  });
  const labelled = readings.filter(({ value }) => value !== "");
  const [first] = labelled;
  if (first !== undefined)
    return onlyCluster(labelled.map(({ scope, value }) => findCluster(scope, value))) ?? toUnknownCluster(first);
  // The default label still counts if another one is configured: an alert with `cluster=staging` is not about production.
  const byDefault = onlyCluster(senders.map((scope) => findCluster(scope, read(defaultLabel))));
  const label = senders.find((scope) => scope.label !== null)?.label ?? defaultLabel;
  return byDefault ?? onlyCluster(senders.flatMap(({ clusters }) => clusters)) ?? { label, value: "" };
}

const toUnknownCluster = ({ label, value }: UnknownCluster): UnknownCluster => ({ label, value });

function onlyCluster(clusters: readonly (string | null)[]): string | null {
  const [first, second] = new Set(clusters.filter((cluster) => cluster !== null));
  return second === undefined ? (first ?? null) : null;
}

export const formatClusters = ({ clusters }: Pick<ClusterView, "clusters">): string =>
  new Intl.ListFormat("en").format(clusters);

/** Whether the answer may hold data of another cluster than this one. */
export const hasOtherCluster = ({ clusters }: ClusterView, cluster: string): boolean =>
  clusters.some((name) => name !== cluster);

/** Formats a server's title, with its clusters if the query is narrowed: "Prometheus (production)". */
export const formatServer = (title: string, view: ClusterView): string =>
  view.matcher === null ? title : `${title} (${formatClusters(view)})`;

/** Returns a warning if the server holds several clusters and has no label to tell them apart, or else null. */
export function mixedWarning(title: string, view: ClusterView): string | null {
  if (view.matcher !== null || view.clusters.length < 2) return null;
  return `${title} may mix data of ${formatClusters(view)}. The bot's admin can set its clusterLabel, or its clusters.`;
}

/** Refuses if the bot would judge one cluster by data that may belong to another. */
export function checkOneCluster(title: string, view: ClusterView): Refusal | null {
  if (mixedWarning(title, view) === null) return null;
  return refuse(
    "no-metrics",
    `${title} is not used: it may mix data of ${formatClusters(view)}, and has no clusterLabel.`,
    "The bot's admin can set its clusterLabel, or name its one cluster in clusters.",
  );
}

/** Says why an alert's cluster is unknown, and which key fixes that. `section` is where the key belongs. */
export function formatUnknownCluster({ label, value }: UnknownCluster, section: string): string {
  return value === ""
    ? `It has no label ${label}, and several clusters are possible. The bot's admin can add that label in Prometheus, or set clusterLabel or clusters under ${section}.`
    : `Its label ${label}="${value}" names no configured cluster. The bot's admin can add that value to clusterAliases under ${section}.`;
}
