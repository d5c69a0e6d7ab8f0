// The stored meaning of the cluster names in freezes, grants, watches and other records.
import type { ClusterName } from "../ids.ts";
import { matchesAnyWildcard } from "../text/glob.ts";

export type KnownCluster = {
  readonly name: string;
  readonly environment: string;
  /** It is "" until the cluster has answered. */
  readonly uid: string;
  /** The name is no longer configured. Its records wait for the cluster to answer under another name. */
  readonly isRemoved?: true;
  /** The audit log's description of its last change, for `doctor`. */
  readonly change?: { readonly at: number; readonly says: string; readonly level: "ok" | "warn" };
};

/** The configured clusters that have not answered yet, and so may be this removed one. */
function possibleSuccessors(all: readonly KnownCluster[], name: string): readonly KnownCluster[] {
  const isAwaited = all.some((row) => row.name === name && row.isRemoved === true && row.uid !== "");
  return isAwaited ? all.filter(({ uid, isRemoved }) => uid === "" && isRemoved !== true) : [];
}

/** Whether records stored under this name may still belong to a configured cluster. */
export function isOrMayBeConfigured(all: readonly KnownCluster[], name: string): boolean {
  return all.some((row) => row.name === name && row.isRemoved !== true) || possibleSuccessors(all, name).length > 0;
}

/** The clusters that a freeze or a rule selects. An empty list matches every cluster. */
export interface ClusterSelector {
  readonly clusters: readonly string[];
  readonly environments: readonly string[];
}

export function selects({ clusters, environments }: ClusterSelector, { name, environment }: KnownCluster): boolean {
  const matches = (patterns: readonly string[], value: string) =>
    patterns.length === 0 || matchesAnyWildcard(patterns, value);
  return matches(clusters, name) && matches(environments, environment);
}

/** A freeze also holds for each cluster that may turn out to be the one that it names. */
export function withSuccessors<S extends ClusterSelector>(scope: S, all: readonly KnownCluster[]): S {
  const successors = scope.clusters.flatMap((name) => possibleSuccessors(all, name)).map(({ name }) => name);
  return successors.length === 0 ? scope : { ...scope, clusters: [...new Set([...scope.clusters, ...successors])] };
}

/** Whether the scope matches no configured cluster. It returns false while no clusters are stored. */
export function selectsNoCluster(scope: ClusterSelector, all: readonly KnownCluster[]): boolean {
  const widened = withSuccessors(scope, all);
  return all.length > 0 && !all.some((row) => row.isRemoved !== true && selects(widened, row));
}

/** Returns a cluster's new name, or the same one. All names change at once, so two can swap. */
export type Rename = (name: string) => ClusterName;
