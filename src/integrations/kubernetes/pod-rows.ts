// Reduces pods to small rows for the cache, so that ten thousand of them take a few megabytes.
import { at, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { PodCounts, UnhealthyPod } from "../../core/ports/clusters.ts";
import { rolloutHash } from "../../kubernetes/argo-rollout.ts";
import { podState } from "../../kubernetes/pod-state.ts";

export interface PodRow {
  readonly name: string;
  /** `Deployment/checkout`, as the owner's name tells; "" without a controller. */
  readonly workload: string;
  readonly phase: "Pending" | "Running" | "Succeeded" | "Failed" | "Unknown";
  readonly ready: boolean;
  readonly restarts: number;
  /** "" when nothing is wrong. */
  readonly reason: string;
  /** Seconds since the epoch: whole numbers of that size need no memory of their own. */
  readonly sinceSeconds: number;
  readonly rank: number;
  readonly graceSeconds: number;
  /** The number of the last list that included this pod. */
  mark: number;
}

/** Interns strings that many pods share. */
export class StringPool {
  readonly #known = new Map<string, string>();

  one(word: string): string {
    const known = this.#known.get(word);
    if (known !== undefined) return known;
    // Workload names keep changing, so the pool is bounded. Those still in use are added again.
    if (this.#known.size > 20_000) this.#known.clear();
    this.#known.set(word, word);
    return word;
  }
}

export function podRow(pod: JsonObject, words: StringPool, mark: number): PodRow {
  const { phase, ready, restarts, trouble } = podState(pod);
  return {
    name: textAt(pod, "metadata", "name"),
    workload: words.one(workloadOf(pod)),
    phase,
    ready,
    restarts,
    reason: trouble === null ? "" : words.one(trouble.reason),
    sinceSeconds: trouble === null ? 0 : Math.trunc(trouble.since / 1_000),
    rank: trouble?.rank ?? 0,
    graceSeconds: trouble === null ? 0 : trouble.graceMs / 1_000,
    mark,
  };
}

/** A ReplicaSet of a Deployment or Rollout is named after it and the template's hash, which the pod has as a label. */
function workloadOf(pod: JsonObject): string {
  const owner = listAt(pod, "metadata", "ownerReferences").find((one) => at(one, "controller") === true);
  if (owner === undefined) return "";
  const kind = textAt(owner, "kind");
  const name = textAt(owner, "name");
  const ofRollout = textAt(pod, "metadata", "labels", rolloutHash);
  const hash = ofRollout || textAt(pod, "metadata", "labels", "pod-template-hash");
  if (kind !== "ReplicaSet" || hash === "" || !name.endsWith(`-${hash}`)) return `${kind}/${name}`;
  return `${ofRollout === "" ? "Deployment" : "Rollout"}/${name.slice(0, -hash.length - 1)}`;
}

/** Counts of pods that have not finished their work; kept up to date one pod at a time. */
export class PodCounter {
  #total = 0;
  #ready = 0;
  #pending = 0;
  #failed = 0;

  add(pod: PodRow, sign: 1 | -1): void {
    if (pod.phase === "Succeeded") return;
    this.#total += sign;
    if (pod.ready) this.#ready += sign;
    if (pod.phase === "Pending") this.#pending += sign;
    if (pod.phase === "Failed") this.#failed += sign;
  }

  counts(): PodCounts {
    return { total: this.#total, ready: this.#ready, pending: this.#pending, failed: this.#failed };
  }
}

export interface PodProblem {
  readonly namespace: string;
  readonly pod: PodRow;
}

/** Worst first, then those with most restarts, then by name. */
export function worstFirst(a: PodProblem, b: PodProblem): number {
  return (
    a.pod.rank - b.pod.rank ||
    b.pod.restarts - a.pod.restarts ||
    (a.namespace < b.namespace ? -1 : a.namespace > b.namespace ? 1 : a.pod.name < b.pod.name ? -1 : 1)
  );
}

/** Returns the pods whose grace period is over at `now`. `sinceMs` is how long the problem has lasted. */
export function troubledNow(sorted: readonly PodProblem[], now: number): readonly UnhealthyPod[] {
  const pods: UnhealthyPod[] = [];
  for (const { namespace, pod } of sorted) {
    const sinceMs = now - pod.sinceSeconds * 1_000;
    if (sinceMs < pod.graceSeconds * 1_000) continue;
    const { name, workload, reason, restarts } = pod;
    pods.push({ namespace, name, workload, reason, restarts, sinceMs });
  }
  return pods;
}
