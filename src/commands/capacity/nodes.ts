// Sums the requests on each node, as the scheduler does, and finds the largest nodes.

import { listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { isCordoned } from "../../kubernetes/node-rules.ts";
import { isNodeReady } from "../../kubernetes/nodes.ts";
import { podRequestTotal } from "../../kubernetes/pod-requests.ts";
import { parseQuantity } from "../../kubernetes/quantity.ts";

/** By resource: `cpu` in cores, `memory` in bytes, `pods`, and others such as `nvidia.com/gpu`. */
export type Amounts = ReadonlyMap<string, number>;

export interface NodeRoom {
  readonly name: string;
  readonly object: KubeObject;
  readonly pods: readonly Live[];
  readonly allocatable: Amounts;
  readonly free: Amounts;
  /** Why it takes no new pod, or null. */
  readonly closed: "cordoned" | "not ready" | null;
}

export function podRequests(pod: KubeObject): Amounts {
  const parts = [mapAt(pod, "spec"), ...listAt(pod, "spec", "containers"), ...listAt(pod, "spec", "initContainers")];
  const resources = new Set(parts.flatMap((part) => Object.keys(mapAt(part, "resources", "requests"))));
  return new Map([["pods", 1], ...[...resources].map((name) => [name, podRequestTotal(pod, name)] as const)]);
}

export function subtract(from: Amounts, amounts: Amounts): Amounts {
  const left = new Map(from);
  for (const [resource, amount] of amounts) left.set(resource, (left.get(resource) ?? 0) - amount);
  return left;
}

export function measureNode({ ref, object }: Live, pods: readonly Live[]): NodeRoom {
  const offered = mapAt(object, "status", "allocatable");
  const allocatable = new Map(Object.keys(offered).map((name) => [name, parseQuantity(textAt(offered, name)) ?? 0]));
  const free = pods.reduce<Amounts>((left, pod) => subtract(left, podRequests(pod.object)), allocatable);
  const closed = isNodeReady(object) ? (isCordoned(object) ? "cordoned" : null) : "not ready";
  return { name: ref.name, object, pods, allocatable, free, closed };
}

/** The requested share of a resource, from 0 to 1. */
export function requestedShare({ allocatable, free }: NodeRoom, resource: string): number {
  const all = allocatable.get(resource) ?? 0;
  return all > 0 ? 1 - (free.get(resource) ?? 0) / all : 0;
}

/** Nodes of one machine type differ by a few kilobytes. */
const sameSize = 0.98;

/** The ready nodes with the most memory and the most CPU. Of those that are as large, the fullest counts. */
export function findLargest(nodes: readonly NodeRoom[]): readonly NodeRoom[] {
  const ready = nodes.filter(({ closed }) => closed !== "not ready");
  const largest = ["memory", "cpu"].flatMap((resource) => {
    const size = (node: NodeRoom): number => node.allocatable.get(resource) ?? 0;
    const most = ready.reduce((max, node) => Math.max(max, size(node)), 0);
    const equals = ready.filter((node) => size(node) >= most * sameSize);
    return equals.toSorted((a, b) => requestedShare(b, resource) - requestedShare(a, resource)).slice(0, 1);
  });
  return [...new Set(largest)];
}
