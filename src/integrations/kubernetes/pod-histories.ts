// Remembers the restarts, evictions and losses of readiness of one namespace's pods. Most pods have none and cost nothing.
import type { KubeObject } from "../../core/kube/kube.ts";
import type { PodHistory } from "../../core/kube/pod-past.ts";
import { changedAt } from "../../kubernetes/health/conditions.ts";
import { containersOf, isActivePod } from "../../kubernetes/health/containers.ts";
import { toPodPast } from "../../kubernetes/health/pod-past.ts";
import { flapping, isStillRelevant } from "../../kubernetes/health/repetition.ts";
import type { PodRow } from "./pod-rows.ts";

/** A kubelet that refuses pods can have thousands evicted in an hour. */
const maxGone = 200;
const maxLosses = 50;

export class PodHistories {
  /** By the pod's name. */
  readonly #present = new Map<string, PodHistory>();
  /** Evicted pods that have been deleted since. A StatefulSet deletes them at once. */
  #gone: readonly PodHistory[] = [];

  put(
    pod: KubeObject,
    { row, before }: { readonly row: PodRow; readonly before: PodRow | undefined },
    now: number,
  ): void {
    const previous = this.#present.get(row.name);
    const becameUnready = before?.ready === true && !row.ready;
    if (previous === undefined && !becameUnready && row.restarts === 0 && row.phase !== "Failed") return;
    // After a restart, the earlier losses of readiness are dropped, because the restart explains them.
    const isSameRun = before?.restarts === row.restarts && isActivePod(pod) && keepsRunning(pod);
    const losses = [...(previous?.unreadyAt ?? []), ...(becameUnready ? [changedAt(pod, "Ready") ?? now] : [])];
    const unreadyAt = isSameRun ? losses.filter((at) => now - at < 2 * flapping.withinMs).slice(-maxLosses) : [];
    const history = { ...toPodPast(pod), unreadyAt };
    if (history.eviction === null) this.remove(row.name);
    if (isStillRelevant(history, now)) this.#present.set(row.name, history);
  }

  remove(name: string): void {
    const history = this.#present.get(name);
    this.#present.delete(name);
    if (history !== undefined && history.eviction !== null) this.#gone = [...this.#gone, history].slice(-maxGone);
  }

  /** Also removes the entries that are too old to count. */
  all(now: number): readonly PodHistory[] {
    for (const [name, history] of this.#present) if (!isStillRelevant(history, now)) this.#present.delete(name);
    this.#gone = this.#gone.filter((history) => isStillRelevant(history, now));
    return [...this.#gone, ...this.#present.values()];
  }
}

const keepsRunning = (pod: KubeObject): boolean =>
  containersOf(pod).every(({ isInit, isSidecar, state }) => state === "running" || (isInit && !isSidecar));
