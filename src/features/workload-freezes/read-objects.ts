// Reads the objects that tell what belongs to a frozen workload, each once for a decision. None of them is ever shown.

import { objectPlace } from "../../changes/object-places.ts";
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { placeKey } from "../../core/policy/affected.ts";
import type { Place } from "../../core/policy/policy.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { allObjectChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { AskedChange } from "../../dispatch/feature.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";

/** `kind` is spelled as in a policy: `deployment.apps`. */
export type ObjectName = Pick<Place, "cluster" | "namespace" | "kind" | "name">;

export interface ObjectReader {
  /** null if there is no such object. */
  live(name: ObjectName): Promise<KubeObject | null | Refusal>;
  /** The object before and after the plan, or the live one if the plan does not have it. */
  states(name: ObjectName): Promise<readonly KubeObject[] | Refusal>;
}

export function objectReader(deps: Pick<Deps, "clusters" | "people">, change: AskedChange): ObjectReader {
  const planned = Map.groupBy(allObjectChanges(change.changes ?? []), ({ object }) => placeKey(objectPlace(object)));
  const reads = new Map<string, ReturnType<ObjectReader["live"]>>();
  const live: ObjectReader["live"] = (name) => {
    const read = reads.get(placeKey(name)) ?? readObject(deps, name, change.question.who.userId);
    reads.set(placeKey(name), read);
    return read;
  };
  return {
    live,
    async states(name) {
      const states = planned.get(placeKey(name))?.flatMap(({ before, after }) => [before, after]) ?? [await live(name)];
      return states.find(isRefusal) ?? states.flatMap((state) => (state === null || isRefusal(state) ? [] : [state]));
    },
  };
}

/** The bot's own rights come first, so that the answer is the same for everybody. They cover only what it watches. */
async function readObject({ clusters, people }: Pick<Deps, "clusters" | "people">, name: ObjectName, userId: string) {
  const asBot = await listOne(requireCluster(clusters.as({ kind: "bot" }), name.cluster), name);
  if (!isRefusal(asBot) || asBot.code !== "cluster-forbids") return asBot;
  const person = await people.person(userId);
  if (isRefusal(person)) return person;
  return listOne(requireCluster(clusters.as({ kind: "person", person, role: null }), name.cluster), name);
}

/** The bot may list workloads and pods, and may not get them. */
async function listOne(
  cluster: Cluster | Refusal,
  { kind: word, namespace, name }: ObjectName,
): Promise<KubeObject | null | Refusal> {
  if (isRefusal(cluster)) return cluster;
  const kind = await cluster.kindOf(word);
  if (isRefusal(kind)) return kind;
  const list = await cluster.list({ kind, namespace, fieldSelector: `metadata.name=${name}`, limit: 500 });
  return isRefusal(list) ? list : (list.items.find((item) => textAt(item, "metadata", "name") === name) ?? null);
}
