// Finds recent changes to the ConfigMaps and Secrets that the diagnosed pods use.
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal } from "../../core/refusal.ts";
import { settingsUsedBy } from "../../kubernetes/relations/pod-dependencies.ts";
import type { UsedChange } from "../facts.ts";
import { nameOf, type ObjectName, objectKey } from "../object-names.ts";
import type { ClusterFacts } from "./collect.ts";
import type { FactSource } from "./fact-source.ts";

/** The changes are in memory. Only the check of what the person may list can need a call. */
const timeoutMs = 1_000;

/** Returns nothing if the answer is late, because a diagnosis works without it. */
export async function readSettingChanges(
  cluster: FactSource,
  clock: Clock,
  { objects }: Pick<ClusterFacts, "objects">,
): Promise<readonly UsedChange[]> {
  const users = new Map<string, { readonly object: ObjectName; readonly pods: ObjectName[] }>();
  for (const pod of objects.filter(({ kind }) => kind === "Pod"))
    for (const object of settingsUsedBy(pod)) {
      const entry = users.get(objectKey(object));
      if (entry === undefined) users.set(objectKey(object), { object, pods: [nameOf(pod)] });
      else entry.pods.push(nameOf(pod));
    }
  if (users.size === 0) return [];
  const about = [...users.values()].map(({ object }) => object);
  const controller = new AbortController();
  const seen = await Promise.race([
    cluster.changes({ since: 0, namespace: null, about }),
    clock.wait(timeoutMs, controller.signal).then(() => null),
  ]);
  controller.abort();
  if (seen === null || isRefusal(seen)) return [];
  // An object that was created with its pods has not changed. If it was recreated, its deletion shows that.
  const changes = seen.changes.filter(({ what }) => what !== "created");
  return changes.map((change) => ({
    object: change,
    isDeletion: change.what === "deleted",
    at: change.at,
    by: change.request === null ? change.by : `Request ${change.request}`,
    pods: users.get(objectKey(change))?.pods ?? [],
  }));
}
