// Reduces pods to small rows for the cache, so that ten thousand of them take a few megabytes.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { Overview, PodCounts, UnhealthyPod } from "../../core/ports/clusters.ts";
import { containersOf } from "../../kubernetes/health/containers.ts";
import { lacksReadinessProbe } from "../../kubernetes/health/readiness-probes.ts";
import { restartedSeconds } from "../../kubernetes/pod-figures.ts";
import { podState } from "../../kubernetes/pod-state.ts";
import { podWorkloadKey } from "../../kubernetes/pod-workload.ts";

export interface PodRow {
  readonly name: string;
  /** `Deployment/checkout`, derived from the owner's name. "" without a controller. */
  readonly workload: string;
  readonly phase: "Pending" | "Running" | "Succeeded" | "Failed" | "Unknown";
  readonly ready: boolean;
  readonly restarts: number;
  readonly restartedSeconds: number;
  readonly lacksProbe: boolean;
  /** "" when nothing is wrong. */
  readonly reason: string;
  /** For a pod with a problem: how a container that is not ready last ended. */
  readonly lastEnd?: string;
  /** In seconds since the epoch, because integers of that size need no heap allocation. */
  readonly sinceSeconds: number;
  readonly rank: number;
  readonly graceSeconds: number;
  /** The number of the last list that included this pod. */
  mark: number;
}

/** Interns strings that many pods share. */
export class StringPool {
  readonly #strings = new Map<string, string>();

  intern(text: string): string {
    const pooled = this.#strings.get(text);
    if (pooled !== undefined) return pooled;
    // Workload names keep changing, so the pool is bounded. Those still in use are added again.
    if (this.#strings.size > 20_000) this.#strings.clear();
    this.#strings.set(text, text);
    return text;
  }
}

export function podRow(pod: JsonObject, pool: StringPool, mark: number): PodRow {
  const { phase, ready, restarts, trouble } = podState(pod);
  const end =
    trouble === null
      ? null
      : containersOf(pod).find((container) => !container.isReady && container.lastEnd !== null)?.lastEnd;
  return {
    name: textAt(pod, "metadata", "name"),
    workload: pool.intern(podWorkloadKey(pod)),
    phase,
    ready,
    restarts,
    restartedSeconds: restarts === 0 ? 0 : restartedSeconds(pod),
    lacksProbe: lacksReadinessProbe(pod),
    reason: trouble === null ? "" : pool.intern(trouble.reason),
    sinceSeconds: trouble === null ? 0 : Math.trunc(trouble.since / 1_000),
    rank: trouble?.rank ?? 0,
    graceSeconds: trouble === null ? 0 : trouble.graceMs / 1_000,
    mark,
    ...(end && { lastEnd: pool.intern(`${end.reason} ${end.exitCode}`) }),
  };
}

/** Counts of pods that have not finished their work; kept up to date one pod at a time. */
export class PodCounter {
  #total = 0;
  #ready = 0;
  #pending = 0;
  #failed = 0;

  add(pod: PodRow, sign: 1 | -1): void {
    // A deleted pod is Failed for a moment if its program ends by a signal, as in many a good rollout.
    if (pod.phase === "Succeeded" || (pod.phase === "Failed" && pod.reason === "Terminating")) return;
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
export function listUnhealthyPods(sorted: readonly PodProblem[], now: number): readonly UnhealthyPod[] {
  const pods: UnhealthyPod[] = [];
  for (const { namespace, pod } of sorted) {
    const sinceMs = now - pod.sinceSeconds * 1_000;
    if (sinceMs < pod.graceSeconds * 1_000) continue;
    const { name, workload, reason, restarts, lastEnd } = pod;
    pods.push({
      namespace,
      name,
      workload,
      reason,
      restarts,
      sinceMs,
      ...(lastEnd !== undefined && { lastEnd }),
      ...(pod.phase === "Failed" && { hasEnded: true }),
    });
  }
  return pods;
}

/** Returns when the next grace period ends, if a pod is in one. No watch event announces that moment. */
export function nextGraceEnd(problems: readonly PodProblem[], now: number): Pick<Overview, "graceEndsAt"> {
  let next = Number.POSITIVE_INFINITY;
  for (const { pod } of problems) {
    const endsAt = (pod.sinceSeconds + pod.graceSeconds) * 1_000;
    if (endsAt > now && endsAt < next) next = endsAt;
  }
  return Number.isFinite(next) ? { graceEndsAt: next } : {};
}
