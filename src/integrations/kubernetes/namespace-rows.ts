// Holds the cached pods, workloads, pod counts and pod problems of one namespace.
import type { KubeObject } from "../../core/kube/kube.ts";
import type { PodCounts, WorkloadRow } from "../../core/ports/clusters.ts";
import { PodHistories } from "./pod-histories.ts";
import { PodCounter, type PodProblem, type PodRow, worstFirst } from "./pod-rows.ts";

export interface CachedWorkload {
  readonly row: WorkloadRow;
  readonly template: KubeObject;
  mark: number;
}

export class NamespaceRows {
  readonly name: string;
  readonly pods = new Map<string, PodRow>();
  readonly pasts = new PodHistories();
  /** Keyed like `Deployment/checkout`. */
  readonly workloads = new Map<string, CachedWorkload>();
  readonly #counter = new PodCounter();
  readonly #troubled = new Map<string, PodRow>();
  #rolloutPods = 0;
  #rows: readonly WorkloadRow[] | null = null;
  #troubles: readonly PodProblem[] | null = null;

  constructor(name: string) {
    this.name = name;
  }

  putPod(pod: PodRow): void {
    this.#removeRow(pod.name);
    this.pods.set(pod.name, pod);
    this.#counter.add(pod, 1);
    if (pod.workload.startsWith("Rollout/")) this.#rolloutPods += 1;
    if (pod.reason === "") return;
    this.#troubled.set(pod.name, pod);
    this.#troubles = null;
  }

  removePod(name: string): void {
    this.#removeRow(name);
    this.pasts.remove(name);
  }

  #removeRow(name: string): void {
    const old = this.pods.get(name);
    if (old === undefined) return;
    this.pods.delete(name);
    this.#counter.add(old, -1);
    if (old.workload.startsWith("Rollout/")) this.#rolloutPods -= 1;
    if (this.#troubled.delete(name)) this.#troubles = null;
  }

  putWorkload(key: string, workload: CachedWorkload): void {
    this.workloads.set(key, workload);
    this.#rows = null;
  }

  removeWorkload(key: string): void {
    if (this.workloads.delete(key)) this.#rows = null;
  }

  get isEmpty(): boolean {
    return this.pods.size === 0 && this.workloads.size === 0;
  }

  get hasRolloutPods(): boolean {
    return this.#rolloutPods > 0;
  }

  counts(): PodCounts {
    return this.#counter.counts();
  }

  /** Sorted by kind and name; the same list until something changes. */
  rows(): readonly WorkloadRow[] {
    this.#rows ??= [...this.workloads.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, { row }]) => row);
    return this.#rows;
  }

  troubles(): readonly PodProblem[] {
    this.#troubles ??= [...this.#troubled.values()].map((pod) => ({ namespace: this.name, pod })).sort(worstFirst);
    return this.#troubles;
  }
}
