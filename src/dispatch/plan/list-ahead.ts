// Reads many objects of one kind and namespace by one list, in place of a call for each.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { textAt } from "../../core/json/json.ts";
import { collectionPath, type KubeObject, type Locator } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";

/** null: it does not exist. */
type Listed = readonly [Locator, KubeObject | null];

/** For fewer, a list may cost more than it saves. */
const minObjects = 20;
const concurrency = 4;

/** Leaves out the objects about which no list tells, such as those of a kind that the caller may not list. */
export async function listAhead(cluster: Cluster, objects: readonly Locator[]): Promise<readonly Listed[]> {
  const groups = Map.groupBy(objects, ({ kind, namespace }) => collectionPath(kind, namespace));
  const large = [...groups.values()].filter((group) => group.length >= minObjects);
  return (await mapConcurrently(large, concurrency, (group) => listGroup(cluster, group))).flat();
}

async function listGroup(cluster: Cluster, group: readonly Locator[]): Promise<readonly Listed[]> {
  const [first] = group;
  if (first === undefined) return [];

  // The namespace may have many other objects, of up to a megabyte each.
  const list = await cluster.list({ kind: first.kind, namespace: first.namespace, limit: 2 * group.length });
  if (isRefusal(list)) return [];

  const byName = new Map(list.items.map((item) => [textAt(item, "metadata", "name"), item]));
  const isWhole = list.next === undefined;
  const known = group.filter(({ name }) => isWhole || byName.has(name));
  return known.map((object) => [object, byName.get(object.name) ?? null]);
}
