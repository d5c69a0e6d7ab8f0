// Tells which pods started before a ConfigMap lost a temporary value. It compares only the cluster's own times.

import { at, listAt, textAt } from "../../../core/json/json.ts";
import { fieldManager, type KubeObject } from "../../../core/kube/kube.ts";
import type { OldPods } from "../../../core/records/timed-edit.ts";

export const createdAt = (pod: KubeObject): string => textAt(pod, "metadata", "creationTimestamp");
const uidOf = (pod: KubeObject): string => textAt(pod, "metadata", "uid");

/** `pods` are those that run when the bot first finds the keys without their temporary values. */
export function markOldPods(
  configMap: KubeObject | null,
  keys: readonly string[],
  pods: readonly KubeObject[],
): OldPods {
  const written = keys.map((key) => writtenAt(configMap, key));
  const old = pods.filter((pod) => written.some((time) => time === "" || createdAt(pod) <= time));
  const newest = old.map(createdAt).toSorted().at(-1) ?? "";
  return { keys, createdAt: newest, uids: old.filter((pod) => createdAt(pod) === newest).map(uidOf) };
}

export const isOld = (pod: KubeObject, old: OldPods): boolean =>
  createdAt(pod) < old.createdAt || old.uids.includes(uidOf(pod));

/** The last write by whoever has set the key. Empty for a removed key, and for the bot, which records its restarts. */
function writtenAt(configMap: KubeObject | null, key: string): string {
  const times = listAt(configMap, "metadata", "managedFields")
    .filter(
      (entry) => at(entry, "manager") !== fieldManager && at(entry, "fieldsV1", "f:data", `f:${key}`) !== undefined,
    )
    .map((entry) => textAt(entry, "time"));
  return times.toSorted().at(-1) ?? "";
}
