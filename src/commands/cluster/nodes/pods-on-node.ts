// Reads the pods of a node, and the DaemonSets and disruption budgets that affect their eviction.
import { textAt } from "../../../core/json/json.ts";
import type { Kind, KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { controllerReference } from "../../../kubernetes/gitops/claimed-owners.ts";

/** This is more pods than any kubelet runs. */
const maxPods = 2_000;

export interface PodsOnNode {
  readonly kind: Kind;
  /** Sorted by namespace and name. */
  readonly pods: readonly KubeObject[];
  /** `namespace/name` of DaemonSets that these pods name as owner but that do not exist. */
  readonly missingSets: ReadonlySet<string>;
}

export async function podsOnNode(cluster: Cluster, node: string): Promise<PodsOnNode | Refusal> {
  const kind = await cluster.kindOfManifest("v1", "Pod");
  if (isRefusal(kind)) return kind;
  const query = { kind, namespace: null, fieldSelector: `spec.nodeName=${node}`, limit: maxPods };
  const listed = await cluster.list(query);
  if (isRefusal(listed)) return listed;
  const missingSets = await findMissingDaemonSets(cluster, listed.items);
  if (isRefusal(missingSets)) return missingSets;
  const pods = listed.items.toSorted((a, b) => (namespacedName(a) < namespacedName(b) ? -1 : 1));
  return { kind, pods, missingSets };
}

/** Returns `namespace/name`. */
export function namespacedName(object: KubeObject): string {
  return `${textAt(object, "metadata", "namespace")}/${textAt(object, "metadata", "name")}`;
}

async function findMissingDaemonSets(
  cluster: Cluster,
  pods: readonly KubeObject[],
): Promise<ReadonlySet<string> | Refusal> {
  const owners = pods
    .map((pod) => ({ namespace: textAt(pod, "metadata", "namespace"), owner: controllerReference(pod) }))
    .filter(({ owner }) => textAt(owner, "kind") === "DaemonSet");
  const sets = new Map(
    owners.map(({ namespace, owner }) => {
      const name = textAt(owner, "name");
      return [`${namespace}/${name}`, { namespace, name }];
    }),
  );
  if (sets.size === 0) return new Set();
  const kind = await cluster.kindOfManifest("apps/v1", "DaemonSet");
  if (isRefusal(kind)) return kind;
  const missing = new Set<string>();
  for (const [key, { namespace, name }] of sets) {
    const set = await cluster.read({ cluster: cluster.info.name, kind, namespace, name });
    if (isRefusal(set)) return set;
    if (set === null) missing.add(key);
  }
  return missing;
}

/** Lists all disruption budgets. Returns none if the cluster has no such kind. */
export async function listBudgets(cluster: Cluster): Promise<readonly KubeObject[] | Refusal> {
  const kind = await cluster.kindOf("poddisruptionbudgets.policy");
  if (isRefusal(kind)) return kind.code === "no-such-kind" ? [] : kind;
  const listed = await cluster.list({ kind, namespace: null, limit: 2_000 });
  return isRefusal(listed) ? listed : listed.items;
}
