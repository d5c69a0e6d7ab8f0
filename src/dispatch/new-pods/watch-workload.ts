// Polls the new pods of one workload until they have stayed up, or it is clear that they don't.

import type { Digest } from "../../core/json/digest.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { judgeUptime, nothingSeen, type Uptime } from "./judge-uptime.ts";
import { readNewPods } from "./read.ts";

const readsPerWait = 5;
const minPollMs = 100;

export interface PodsState {
  /** `none`: it has no such pods. `replaced`: the workload was changed, scaled down or deleted meanwhile. */
  readonly kind: Uptime["kind"] | "none" | "replaced" | "unread";
  readonly hasExited: boolean;
  /** null: the requester may not read it, so no message names it. */
  readonly object: ObjectRef | null;
}

export interface WorkloadWatch {
  /** They act as the requester. */
  readonly clusters: Clusters;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** When the change began. */
  readonly since: number;
  readonly minUptimeMs: number;
  readonly usualExits: number;
  readonly report: (state: PodsState) => void;
}

/** Returns the last state if the signal aborts. It stores nothing: after a restart, the wait begins again. */
export async function watchWorkload(object: ObjectRef, watch: WorkloadWatch): Promise<PodsState> {
  const state = await poll(object, watch);
  if (state.kind !== "unread" || watch.signal.aborted) return state;
  // Somebody may sync an app without a right to read what it deploys. The bot lists that for its caches anyway.
  const report = (next: PodsState): void => watch.report({ ...next, object: null });
  return { ...(await poll(object, { ...watch, clusters: watch.clusters.as({ kind: "bot" }), report })), object: null };
}

async function poll(object: ObjectRef, watch: WorkloadWatch): Promise<PodsState> {
  const { clusters, clock, signal, since, minUptimeMs, usualExits, report } = watch;
  const pollMs = Math.max(minPollMs, minUptimeMs / readsPerWait);
  let uptime = nothingSeen;
  let version: Digest | undefined;
  let isRead = false;
  const state = (kind: PodsState["kind"]): PodsState => ({ kind, hasExited: uptime.hasExited, object });
  for (; !signal.aborted; await clock.wait(pollMs, signal)) {
    const askedAt = clock.now();
    const read = await readNewPods(clusters, object, since);
    isRead = !isRefusal(read);
    if (isRefusal(read)) {
      if (read.code === "cluster-unreachable" || read.code === "busy") continue;
      break;
    }
    if (read === null || (read.pods.length === 0 && !read.expectsPods))
      return state(uptime.needed === 0 ? "none" : "replaced");
    version ??= read.version;
    if (read.version !== version) return state("replaced");
    uptime = judgeUptime(uptime, read.pods, { minUptimeMs, usualExits, askedAt, answeredAt: clock.now() });
    if (uptime.kind !== "waiting") break;
    report(state("waiting"));
  }
  return state(isRead ? uptime.kind : "unread");
}
