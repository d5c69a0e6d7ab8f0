// Chooses the cluster for a read, and refuses if the cluster is ambiguous or the namespace does not exist.

import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withCorrection, withFixes } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Target } from "../../core/verbs/params.ts";
import { requireCluster } from "./live.ts";

/** Returns the named cluster, else the only or default one. Dispatch has already filled in the channel's default. */
export function clusterFor(clusters: Clusters, clusterName: string | undefined): Cluster | Refusal {
  if (clusterName !== undefined) return requireCluster(clusters, clusterName);
  const all = clusters.all();
  const chosen = all.length === 1 ? all[0] : all.find((info) => info.isDefault);
  if (chosen !== undefined) return requireCluster(clusters, chosen.name);
  return withFixes(
    [{ cluster: "CLUSTER" }],
    refuse(
      "missing-argument",
      "Which cluster? There are several, and none is the default.",
      `Add --cluster and one of ${all.map((info) => info.name).join(", ")}.`,
    ),
  );
}

/** Explains an empty answer: returns a refusal if the namespace does not exist, or null if it does. */
export async function checkNamespace(cluster: Cluster, namespace: string): Promise<Refusal | null> {
  const namespaces = await cluster.namespaces();
  if (isRefusal(namespaces)) return namespaces;
  if (namespaces.includes(namespace)) return null;
  const near = nearest(namespace, namespaces);
  return withCorrection(
    { value: namespace, guesses: near },
    refuse(
      "no-such-namespace",
      `${cluster.info.name} has no namespace “${namespace}”.`,
      near.length > 0
        ? `Did you mean ${near.map((name) => `-n ${name}`).join(" or ")}?`
        : `List them: \`/ops get namespaces --cluster ${cluster.info.name}\``,
    ),
  );
}

/** Returns the target of a read that covers a whole cluster or namespace. */
export function scopeIn(cluster: Cluster, namespace: string | null): Target {
  const { name } = cluster.info;
  return namespace === null ? { kind: "cluster", cluster: name } : { kind: "namespace", cluster: name, namespace };
}

/** The scope of a list of one kind, which rules about other kinds don't match. `listed` is as rules name it. */
export function listIn(cluster: Cluster, namespace: string | null, listed: string): Target {
  const { name } = cluster.info;
  if (namespace === null) return { kind: "cluster", cluster: name, listed };
  return { kind: "namespace", cluster: name, namespace, listed };
}
