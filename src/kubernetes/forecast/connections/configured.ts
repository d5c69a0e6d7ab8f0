// Finds the connections that callers are configured to use: their variables or command name a Service of the target.

import type { V1Service } from "@kubernetes/client-node";
import { at, type Kube, listAt } from "../../../core/kube/fields.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Found } from "../../affected/reader.ts";
import { type Address, podAddresses } from "../../network/addresses.ts";
import { type Port, targetPort } from "../../network/ports.ts";
import { selectsTemplate } from "../../relations/service-pods.ts";
import type { Surroundings } from "../surroundings.ts";
import type { Workload } from "./parties.ts";

/** Each of the callers may lose a connection to each of the targets. */
export interface Pairs {
  readonly callers: readonly Workload[];
  readonly targets: readonly Workload[];
}

export interface Call {
  readonly from: Workload;
  readonly to: Workload;
  readonly ports: readonly Port[];
}

export const listAddresses = (pod: KubeObject): readonly Address[] =>
  podAddresses({ get: () => undefined, log: () => "" }, pod);

export async function findCalls(
  around: Surroundings,
  cluster: string,
  { callers, targets }: Pairs,
): Promise<{ readonly calls: readonly Call[]; readonly gaps: readonly Found[] }> {
  if (targets.length === 0) return { calls: [], gaps: [] };

  const named = callers.flatMap((from) => listAddresses(from.pod).map((address) => ({ from, address })));
  const namedIn = Map.groupBy(named, ({ address }) => address.service.namespace);
  const calls: Call[] = [];
  const gaps: Found[] = [];

  for (const [namespace, workloads] of Map.groupBy(targets, (target) => target.namespace)) {
    const byService = Map.groupBy(namedIn.get(namespace) ?? [], ({ address }) => address.service.name);
    if (byService.size === 0) continue;

    const services = await around.next({ cluster, namespace }, ["services"]);
    gaps.push(...services.gaps);
    for (const { name, live } of services.items.filter((service) => byService.has(service.name))) {
      const selected = workloads.filter(({ pod, found }) => selectsTemplate(live.object, pod, found.name));
      for (const { from, address } of byService.get(name) ?? [])
        calls.push(...selected.map((to) => ({ from, to, ports: listCalledPorts(live.object, address, to) })));
    }
  }
  return { calls, gaps };
}

/** An address without a port may mean any of the Service's. */
function listCalledPorts(service: Kube<V1Service>, address: Address, { pod }: Workload): readonly Port[] {
  const all = listAt(service, "spec", "ports");
  const named = all.filter((entry) => at(entry, "port") === address.port);
  const ports = (named.length > 0 ? named : all).map((entry) => targetPort(pod, entry));
  return ports.filter(({ number }) => number !== 0);
}
