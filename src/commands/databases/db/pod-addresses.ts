// Tells which workload a session comes from, by the addresses of the pods that the person may read.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { podAddresses } from "../../../kubernetes/health/pod-addresses.ts";
import { podWorkloadKey } from "../../../kubernetes/pod-workload.ts";

type PodPorts = Pick<Ports, "clusters" | "checks" | "clock">;

/** Address → `NAMESPACE/NAME`. */
export type WorkloadsByAddress = ReadonlyMap<string, string>;

/** A cluster may be down together with the database, and must not hold up the answer. */
const withinMs = 1_500;
const maxPods = 1_000;

/** Looks in the namespaces of the database's workloads. An address that two workloads have, in two clusters, names neither. */
export async function readWorkloadAddresses(
  ports: PodPorts,
  { workloads }: DatabaseEntry,
): Promise<WorkloadsByAddress> {
  const places = new Map(workloads.map((workload) => [`${workload.cluster}:${workload.namespace}`, workload]));
  const lists = await Promise.all(
    [...places.values()].map(({ cluster, namespace }) =>
      withTimeout(ports.clock, withinMs, listPods(ports, cluster, namespace), () => []),
    ),
  );
  const pairs = lists
    .flat()
    .flatMap((pod) => podAddresses(pod).map((address) => [address, workloadName(pod)] as const));
  const byAddress = Map.groupBy(pairs, ([address]) => address);
  return new Map(pairs.filter(([address, name]) => byAddress.get(address)?.every(([, other]) => other === name)));
}

async function listPods(ports: PodPorts, name: string, namespace: string): Promise<readonly KubeObject[]> {
  const cluster = ports.clusters.get(name);
  const place = { kind: "namespace", cluster: name, namespace, listed: "pod" } as const;
  const denied = ports.checks.denies("get", [place], { kind: "pods" });
  if (cluster === null || denied !== null) return [];
  const kind = await cluster.kindOfManifest("v1", "Pod");
  const pods = isRefusal(kind) ? kind : await cluster.shared.list({ kind, namespace, limit: maxPods });
  return isRefusal(pods) ? [] : pods.items;
}

const workloadName = (pod: KubeObject): string =>
  `${textAt(pod, "metadata", "namespace")}/${podWorkloadKey(pod).split("/")[1] ?? textAt(pod, "metadata", "name")}`;
