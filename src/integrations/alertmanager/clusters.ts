// Keeps the alerts and silences of one cluster apart from those of others.
import { type ClusterView, clusterOfLabels, valuesPattern } from "../../core/config/cluster-scope.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import { defaultLabel } from "../../core/config/covered-clusters.ts";
import type { Matcher } from "./matchers.ts";
import type { Alert } from "./port.ts";

/** Whether the command is narrowed to a cluster: a label is configured, and the matchers don't choose by it themselves. */
export const isNarrowed = ({ matcher }: ClusterView, typedMatchers: readonly Matcher[]): boolean =>
  matcher !== null && !typedMatchers.some(({ name }) => name === matcher.label);

/** An alert of an unknown cluster may belong to this one, so it does not count as elsewhere. */
export function isElsewhere({ scope, clusters }: ClusterView, { labels }: Alert): boolean {
  const cluster = clusterOfLabels([scope], labels);
  return typeof cluster === "string" && !clusters.includes(cluster);
}

/** Adds the cluster's matcher, so that a silence hides no other cluster's alerts. */
export function narrowMatchers(view: ClusterView, typedMatchers: readonly Matcher[]): readonly Matcher[] {
  const { matcher, scope } = view;
  if (matcher === null || !isNarrowed(view, typedMatchers)) return typedMatchers;
  // Where only one cluster is possible, an alert without the label belongs to it.
  const values = scope.clusters.length === 1 ? [...matcher.values, ""] : matcher.values;
  const [value = ""] = values;
  const clusterMatcher: Matcher =
    values.length === 1
      ? { name: matcher.label, how: "=", value }
      : { name: matcher.label, how: "=~", value: valuesPattern(values) };
  return [...typedMatchers, clusterMatcher];
}

/** Returns equivalent matchers that `narrowMatchers` will not narrow. */
export function widenMatchers(view: ClusterView, matchers: readonly Matcher[]): readonly Matcher[] {
  if (view.matcher === null || !isNarrowed(view, matchers)) return matchers;
  return [...matchers, { name: view.matcher.label, how: "=~", value: ".*" }];
}

/** Whether a silence lists clusters by name, and this one is not among them. */
export function targetsOtherClusters(scope: ClusterScope, matchers: readonly Matcher[], cluster: string): boolean {
  return matchers.some(({ name, how, value }) => {
    if (name !== (scope.label ?? defaultLabel) || how.startsWith("!")) return false;
    const values = how === "=" ? [value] : value.replaceAll("\\.", ".").split("|");
    return values.every((candidate) => {
      const labelCluster = clusterOfLabels([scope], { [name]: candidate });
      return typeof labelCluster === "string" && labelCluster !== cluster;
    });
  });
}
