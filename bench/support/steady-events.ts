// Holds the number of events in a namespace constant. Kubernetes drops an event after an hour, and the sample cluster never does.
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { ObjectAccess } from "../../demo/cluster/objects.ts";

/** As many as a diagnosis reads at most. */
const eventsPerNamespace = 1_000;

/** Fills the namespace with events of earlier pods. */
export function fillEvents(objects: ObjectAccess, namespace: string): void {
  const time = new Date(Date.now() - 1_800_000).toISOString().replace(/\.\d+Z$/, "Z");
  for (let index = objects.list("/events", namespace).length; index < eventsPerNamespace; index += 1)
    objects.put(startedEvent(namespace, `earlier-${index}`, time));
}

export function dropOldestEvents(objects: ObjectAccess, namespace: string): void {
  const newestFirst = objects
    .list("/events", namespace)
    .toSorted((a, b) => String(b.lastTimestamp).localeCompare(String(a.lastTimestamp)));
  for (const { metadata } of newestFirst.slice(eventsPerNamespace))
    objects.delete({ kind: "/events", namespace, name: metadata.name });
}

function startedEvent(namespace: string, pod: string, time: string): JsonObject {
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace, name: `${pod}.started` },
    involvedObject: { apiVersion: "v1", kind: "Pod", namespace, name: pod, uid: `uid-of-${pod}` },
    type: "Normal",
    reason: "Started",
    message: "Started container web",
    source: { component: "kubelet" },
    count: 1,
    firstTimestamp: time,
    lastTimestamp: time,
  };
}
