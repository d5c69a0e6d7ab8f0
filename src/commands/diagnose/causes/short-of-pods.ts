// Finds workloads with too few ready pods: the effect of most causes, and the fallback if none is found.
import type { KubeObject } from "../../../core/kube/kube.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { workloadState } from "../../../kubernetes/health.ts";
import type { Cause } from "../cause.ts";
import { nameOf } from "../named.ts";
import { isWanted, problemSince } from "../pod-groups.ts";
import { isReady } from "../release.ts";
import { earliest, momentAt } from "../times.ts";

/** Every pod needs a while to start. */
const startingMs = 2 * minuteMs;

/** A pod that waits for a node has no start time. */
const startOf = (pod: KubeObject): number | null =>
  momentAt(pod, "status", "startTime") ?? momentAt(pod, "metadata", "creationTimestamp");

export const shortOfPods: Cause = {
  slug: "short-of-pods",
  layer: "workload",
  means: "Fewer pods are ready than wanted. This is what other causes lead to; alone, it says that none was found.",
  shownBy: "The workload's status.",
  fix: "Look at the pods that are not ready.",
  find: (world) =>
    ["Deployment", "StatefulSet", "DaemonSet"].flatMap((kind) =>
      world.all(kind).flatMap((workload) => {
        const state = workloadState(workload);
        const unready = world.pods(workload).filter((pod) => isWanted(pod) && !isReady(pod));
        if (state.desired === 0 || state.ready >= state.desired) return [];
        const late = unready.some((pod) => (startOf(pod) ?? 0) < world.at - startingMs);
        // A new or replacement pod is starting while the others serve.
        const isStarting = !late && state.ready > 0 && state.ready + unready.length >= state.desired;
        if (!late && (isStarting || !["stuck", "degraded"].includes(state.health))) return [];
        const since = earliest(unready.map((pod) => problemSince(world, pod, []) ?? startOf(pod)));
        return [
          {
            object: nameOf(workload),
            since,
            harmed: [nameOf(workload)],
            says: `${state.ready} of ${state.desired} pods are ready`,
            evidence: [{ says: `${state.says}.`, weight: 40 }],
            next: [{ kind: "run" as const, label: "Events", verb: "events", on: nameOf(workload) }],
          },
        ];
      }),
    ),
};
