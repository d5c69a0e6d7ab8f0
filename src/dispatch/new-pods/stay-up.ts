// The last step of every verification: new pods without a readiness probe must stay up for a short time.

import { fullName, type ObjectRef, typedName } from "../../core/kube/kube.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { lacksReadinessProbe } from "../../kubernetes/health/readiness-probes.ts";
import { podJudge } from "../../kubernetes/judges/pod.ts";
import { cachedOverview } from "../after-change/pods.ts";
import { findReached } from "../after-change/reached.ts";
import type { Deps } from "../deps.ts";
import { withFullStop } from "../execute/verify-services.ts";
import type { PodWatches } from "../handling.ts";
import { podTemplate } from "./read.ts";
import { type PodsState, watchWorkload } from "./watch-workload.ts";

/** Long enough for a program to read its settings, and for a connection's usual timeout of 10 s. */
export const defaultMinUptimeMs = 15_000;

export function makeStayUp(minUptimeMs = defaultMinUptimeMs): PodWatches["stayUp"] {
  return async ({ deps, clusters }, outcomes, { request, signal, progress }) => {
    if (minUptimeMs === 0 || outcomes.some(({ kind }) => kind !== "reached")) return outcomes;
    const { plan, execution, createdAt } = request;
    const reached = await findReached(deps.clusters, plan);
    const starting = [...reached.filter(({ startsPods }) => startsPods), ...listBarePods(plan)];
    const unprobed = starting.filter(({ object }) => mayLackProbe(deps, plan, object));
    let shown: PodsState | undefined;
    const report = (state: PodsState): void => {
      if (shown !== undefined && (shown.hasExited || !state.hasExited)) return;
      shown = state;
      progress({ done: 0, total: unprobed.length, message: waitingText(state.hasExited, minUptimeMs) });
    };
    const since = execution?.startedAt ?? createdAt;
    const watch = { clusters, clock: deps.clock, signal, since, minUptimeMs, report };
    const states = await Promise.all(
      unprobed.map(({ object }) => watchWorkload(object, { ...watch, usualExits: countUsualExits(request, object) })),
    );
    const outcome = uptimeOutcome(states, minUptimeMs);
    if (outcome === null) return outcomes;
    return outcome.kind === "reached" ? [...outcomes.map(withFullStop), outcome] : [outcome];
  };
}

/** The pods that a manifest starts without a workload: by a ReplicaSet, or by themselves. */
function listBarePods({ goals, isManifest }: Plan): readonly { readonly object: ObjectRef }[] {
  return goals.flatMap((goal) => {
    const isPod = goal.kind === "status" && goal.judge === podJudge.name && goal.expected.until === "ready";
    return isManifest === true && (isPod || goal.kind === "replicas") ? [goal] : [];
  });
}

/** Makes no call: the plan has the template, or the watch cache has the pods. */
function mayLackProbe(deps: Deps, { changes }: Plan, object: ObjectRef): boolean {
  const change = allObjectChanges(changes).findLast((item) => fullName(item.object) === fullName(object));
  const template = podTemplate(change?.after ?? null);
  if (template !== null) return lacksReadinessProbe(template);
  if (object.kind.kind === "Pod") return lacksReadinessProbe(change?.after ?? null);
  const pods = cachedOverview(deps, object)?.eachPod ?? [];
  return pods.length === 0 || pods.some(({ lacksProbe }) => lacksProbe);
}

/** A failed request may be undone, so a start that was always rough must not fail it. */
function countUsualExits({ afterChange }: Request, object: ObjectRef): number {
  const before = afterChange?.workloads.find((workload) => fullName(workload.object) === fullName(object))?.before;
  return before && before.ready > 0 ? (before.startRestarts ?? 0) : 0;
}

// Says on the card that new pods must stay up, and whether they did.

const maxProblems = 3;

const formatSeconds = (ms: number): string => `${ms / 1_000} s`;

function waitingText(hasExited: boolean, minUptimeMs: number): string {
  const rule = `New pods without a readiness probe must stay up for ${formatSeconds(minUptimeMs)}.`;
  return hasExited ? `${rule} A container has exited, so the wait begins again.` : rule;
}

/** null if no pod had to stay up. */
function uptimeOutcome(states: readonly PodsState[], minUptimeMs: number): GoalOutcome | null {
  const time = formatSeconds(minUptimeMs);
  const failed = states.filter(({ kind }) => kind === "keeps-exiting");
  const problems = [...new Set([...failed, ...states])].flatMap((state) => problemText(state, time) ?? []);
  if (problems.length > 0) {
    const more = problems.length > maxProblems ? [`And ${problems.length - maxProblems} more.`] : [];
    const message = [...problems.slice(0, maxProblems), ...more].join(" ");
    return { kind: failed.length > 0 ? "failed" : "aborted", message };
  }
  if (!states.some(({ kind }) => kind === "up")) return null;
  const after = states.some(({ hasExited }) => hasExited) ? ", after restarting" : "";
  return { kind: "reached", message: `New pods without a readiness probe stayed up for ${time}${after}.` };
}

function problemText({ kind, object }: PodsState, time: string): string | null {
  const pods = `${object?.kind.kind === "Pod" ? "The containers" : "New pods"} of ${object === null ? "a workload" : `${object.kind.kind} ${object.name}`}`;
  const hint = object === null ? "" : ` To see why: \`/ops diagnose ${typedName(object)}\``;
  switch (kind) {
    case "none":
    case "up":
      return null;
    case "keeps-exiting":
      return `${pods} keep exiting. The change is still in place.${hint}`;
    case "waiting":
      return `${pods} have not stayed up for ${time}.${hint}`;
    case "replaced":
      return `${pods} had not been up for ${time} when it was changed again.`;
    case "unread":
      return `${pods} could not be read, so it is not known whether they stay up.`;
  }
}
