// Polls a Service until its EndpointSlices list ready pods of the new selector, and no others.

import { canonicalJson } from "../../core/json/digest.ts";
import { mapAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Cluster, GoalOutcome } from "../../core/ports/clusters.ts";
import type { Goal } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { listEndpoints } from "../../kubernetes/endpoints.ts";
import { listSlices, podsWith } from "../../kubernetes/live/backends.ts";

type EndpointsGoal = Extract<Goal, { kind: "endpoints" }>;

const pollIntervalMs = 1_000;

export async function watchEndpoints(
  cluster: Cluster,
  goal: EndpointsGoal,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<GoalOutcome> {
  for (;;) {
    const outcome = await inspectEndpoints(cluster, goal);
    if (outcome.kind !== "aborted") return outcome;
    await clock.wait(pollIntervalMs, signal);
    if (signal.aborted) return outcome;
  }
}

/** Returns the outcome that would apply if the wait ended now. */
async function inspectEndpoints(cluster: Cluster, { object, selector }: EndpointsGoal): Promise<GoalOutcome> {
  const [service, slices, pods] = await Promise.all([
    cluster.read(object),
    listSlices(cluster, object),
    podsWith(cluster, object, selector),
  ]);
  if (isRefusal(service)) return { kind: "aborted", message: service.message };
  if (textAt(service, "metadata", "uid") !== object.uid)
    return { kind: "failed", message: `${object.name} was deleted.` };
  if (canonicalJson(mapAt(service, "spec", "selector")) !== canonicalJson(selector))
    return { kind: "failed", message: `Somebody else changed the selector of ${object.name}.` };
  if (isRefusal(slices)) return { kind: "aborted", message: slices.message };
  if (isRefusal(pods)) return { kind: "aborted", message: pods.message };
  const ready = new Set(
    slices.flatMap((slice) => listEndpoints(slice.object)).flatMap(({ isReady, pod }) => (isReady ? [pod] : [])),
  );
  const fresh = pods.filter(({ ref }) => ready.has(ref.name)).length;
  return {
    kind: fresh > 0 && fresh === ready.size ? "reached" : "aborted",
    message: `The EndpointSlices of ${object.name} list ${counted(fresh, "ready pod")} of the new version and ${counted(ready.size - fresh, "other")}.`,
  };
}
