// The stored meaning of the cluster names in freezes, grants, watches and other records.
import type { ClusterName } from "../ids.ts";
import { at, type Json, listAt, numberAt, textAt } from "../json/json.ts";
import { matchesAnyWildcard } from "../text/glob.ts";
import type { ClusterIdentities } from "./cluster-identity.ts";

export type KnownCluster = {
  readonly name: string;
  readonly environment: string;
  /** "" until the cluster has answered. */
  readonly uid: string;
  /** The name is no longer configured. Its records wait for the cluster to answer under another name. */
  readonly isRemoved?: true;
  /** The audit log's description of its last change, for `doctor`. */
  readonly change?: { readonly at: number; readonly says: string; readonly level: "ok" | "warn" };
};

/** Reads the setting `known-clusters`. Empty until a start of this version has stored it. */
export function knownClustersIn(stored: Json): readonly KnownCluster[] {
  return listAt(stored).map((one) => {
    const says = textAt(one, "change", "says");
    const level = textAt(one, "change", "level") === "ok" ? "ok" : "warn";
    return {
      name: textAt(one, "name"),
      environment: textAt(one, "environment"),
      uid: textAt(one, "uid"),
      ...(at(one, "isRemoved") === true && { isRemoved: true }),
      ...(says !== "" && { change: { at: numberAt(one, 0, "change", "at"), says, level } }),
    };
  });
}

/** The clusters of a policy's source, each with the uid that is accepted for its name. */
export function configuredClusters(source: Json, identities: ClusterIdentities): readonly KnownCluster[] {
  return listAt(source, "clusters").map((one) => {
    const name = textAt(one, "name");
    return { name, environment: textAt(one, "environment"), uid: identities.get(name)?.uid ?? "" };
  });
}

/** The configured clusters that have not answered yet, and so may be this removed one. */
function possibleSuccessors(all: readonly KnownCluster[], name: string): readonly KnownCluster[] {
  const isAwaited = all.some((one) => one.name === name && one.isRemoved === true && one.uid !== "");
  return isAwaited ? all.filter(({ uid, isRemoved }) => uid === "" && isRemoved !== true) : [];
}

/** Whether records stored under this name may still belong to a configured cluster. */
export function isOrMayBeConfigured(all: readonly KnownCluster[], name: string): boolean {
  return all.some((one) => one.name === name && one.isRemoved !== true) || possibleSuccessors(all, name).length > 0;
}

/** Of a freeze or a rule. An empty list matches every cluster. */
export interface ClusterSelector {
  readonly clusters: readonly string[];
  readonly environments: readonly string[];
}

export function selects({ clusters, environments }: ClusterSelector, { name, environment }: KnownCluster): boolean {
  const fits = (patterns: readonly string[], value: string) =>
    patterns.length === 0 || matchesAnyWildcard(patterns, value);
  return fits(clusters, name) && fits(environments, environment);
}

/** A freeze also holds for each cluster that may turn out to be the one that it names. */
export function withSuccessors<S extends ClusterSelector>(scope: S, all: readonly KnownCluster[]): S {
  const more = scope.clusters.flatMap((name) => possibleSuccessors(all, name)).map(({ name }) => name);
  return more.length === 0 ? scope : { ...scope, clusters: [...new Set([...scope.clusters, ...more])] };
}

/** False while no clusters are stored. */
export function selectsNoCluster(scope: ClusterSelector, all: readonly KnownCluster[]): boolean {
  const widened = withSuccessors(scope, all);
  return all.length > 0 && !all.some((one) => one.isRemoved !== true && selects(widened, one));
}

/** Returns a cluster's new name, or the same one. All names change at once, so two can swap. */
export type Rename = (name: string) => ClusterName;
