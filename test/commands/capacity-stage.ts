// Builds the objects that `capacity` reads, and gives its answer for them as text.

import { readCapacity } from "../../src/commands/capacity/read.ts";
import { renderCapacity } from "../../src/commands/capacity/render.ts";

export const gibibyte = 2 ** 30;

export const node = (name: string, memory: string, labels = {}, ready = "True") => ({
  kind: "Node",
  metadata: { name, labels },
  status: { allocatable: { cpu: "4", memory, pods: "10" }, conditions: [{ type: "Ready", status: ready }] },
});

export const pod = (
  name: string,
  nodeName: string,
  memory: string,
  more = {},
  owner: string | null = "ReplicaSet",
) => ({
  kind: "Pod",
  metadata: {
    namespace: "shop",
    name,
    labels: { app: "web" },
    ownerReferences: owner === null ? [] : [{ kind: owner, name: "web", controller: true }],
  },
  spec: { nodeName, containers: [{ resources: { requests: { cpu: "100m", memory } } }], ...more },
  status: { phase: nodeName === "" ? "Pending" : "Running" },
});

export const claim = (name: string) => ({
  kind: "PersistentVolumeClaim",
  metadata: { namespace: "shop", name },
  status: { phase: "Bound", capacity: { storage: "100Gi" } },
});

export const quota = (name: string, hard: object, used: object) => ({
  kind: "ResourceQuota",
  metadata: { namespace: "shop", name },
  status: { hard, used },
});

const kinds = ["Node", "Pod", "PersistentVolume", "PersistentVolumeClaim", "ResourceQuota"].map((kind) => {
  const singular = kind.toLowerCase();
  const namespaced = !["Node", "PersistentVolume"].includes(kind);
  return { kind, group: "", version: "v1", singular, resource: `${singular}s`, namespaced };
});

/** `signals` is a real server's. Otherwise `volumes` and `quotas` are the history, and without them there is no server. */
export async function answerFor(
  objects,
  { volumes, quotas, signals, namespace = null, denies = () => null, now = 0 } = {},
) {
  const cluster = {
    info: { name: "production" },
    kinds: async () => kinds,
    list: async ({ kind }) => ({ items: objects.filter((object) => object.kind === kind.kind) }),
  };
  const given = volumes && { trends: () => ({ volumes: async () => volumes, quotas: async () => quotas ?? [] }) };
  const servers = (signals ?? given) ? [{ clusters: [], signals: signals ?? given }] : [];
  const ports = { checks: { denies }, systems: { signals: () => servers }, clock: { now: () => now } };
  const answer = renderCapacity(await readCapacity(ports, { cluster, namespace, scope: { kind: "cluster" } }));
  const texts = (part): readonly string[] => {
    if (part.kind === "buttons") return part.buttons.map(({ value }) => value);
    if (part.kind === "details") return part.parts.flatMap(texts);
    return part.kind === "table" ? part.rows.map((row) => row.join(" ")) : [[part.text].flat().join("")];
  };
  return answer.parts.flatMap(texts).join("\n");
}
