// `resize`: scales a workload like `scale`, and shows the cost and the effect on running queries.

import { patchRollouts } from "../../changes/drafts/argo-rollout.ts";
import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { costLines } from "../../core/config/prices.ts";
import { numberAt } from "../../core/json/json.ts";
import { exactName, fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { listEngines } from "../../core/ports/systems.ts";
import { replicasPath } from "../../core/records/edit.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { withKeyword } from "../../core/verbs/params.ts";
import { isRollout, readRollout } from "../../kubernetes/live/rollouts.ts";
import { patchScales } from "../cluster/rights/access.ts";
import { replicaCount, scale } from "../cluster/scale.ts";
import { draftScale, readScalable } from "../cluster/scaling/one.ts";
import { redirectToRollout } from "../rollouts/argo/use-rollout.ts";
import { workloadCost } from "./workers/cost.ts";
import { isEngineWorkload, type LoadOrReason, queriesText, readEngineLoad } from "./workers/engine.ts";

export const resize = defineChange({
  name: "resize",
  intent: "scale",
  alsoDecidedAs: ["scale"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  defaultVia: "cluster",
  schema: 1,
  access: [...patchScales, patchRollouts],
  edits: replicasPath,
  summary: "Set the number of workers, and show what they cost",
  examples: ["resize query-cluster to 6 because the queue is long", "resize data/etl to 4"],
  params: { target: scale.params.target, replicas: withKeyword("to", replicaCount), via: scale.params.via },
  needs: ["clusters", "systems", "policy", "prices"],
  async observe({ clusters, systems, policy, prices }, args, commandContext) {
    const workload = await readScalable(clusters, args.target);
    if (isRefusal(workload)) return workload;
    // A Rollout's pod template may be in a Deployment.
    const rollout = isRollout(args.target) ? await readRollout(clusters, args.target) : null;
    if (isRefusal(rollout)) return rollout;
    const template = (rollout?.workload ?? workload.live).object;
    const server = listEngines(systems).find((candidate) => isEngineWorkload(candidate, args.target));
    // Today's load does not predict the load at a later run.
    const load =
      server === undefined || commandContext.isAhead === true
        ? null
        : await readEngineLoad(policy, server, commandContext.person);
    return { workload, template, isEngine: server !== undefined, load, prices: prices(args.target.cluster) };
  },
  decide({ workload, template, isEngine, load, prices }, args, commandContext) {
    const scaled =
      redirectToRollout(workload.live, "resize", `to ${args.replicas}`) ??
      draftScale(workload, args.replicas, commandContext);
    if (isRefusal(scaled)) return scaled;
    const { ref } = workload.live;
    const liveReplicas = numberAt(workload.scale, 0, "spec", "replicas");
    const [from, to] = [numberAt(commandContext.declared?.object, liveReplicas, "spec", "replicas"), args.replicas];
    const cost = workloadCost(template, [from, to], prices);
    return {
      ...scaled,
      title: `Resize ${formatObjectInProse(ref)} from ${from} to ${counted(to, isEngine ? "worker" : "replica")}`,
      undo: {
        kind: "command",
        invocation: { verb: "resize", args: { target: fullName(ref), replicas: String(from) } },
        says: `Resize back to ${from}${isEngine && from < to ? ", which can end running queries" : ""}`,
      },
      risks: [
        ...scaled.risks,
        ...(isEngine && to < Math.max(from, liveReplicas) ? [endedQueriesRisk(load, to, fullName(ref))] : []),
      ],
      // These are outside the digest: queries come and go while a request waits, and must not void its approvals.
      highlights: [...costLines(cost, commandContext), ...loadLine(load)],
      alsoDecidedAs: { verb: scale.name, args: { target: exactName(ref), replicas: String(to) } },
    };
  },
});

function loadLine(load: LoadOrReason | null): readonly string[] {
  if (load === null) return [];
  return [
    typeof load === "string" ? load : `When requested: ${queriesText(load.running)} running, ${load.queued} queued`,
  ];
}

/**
 * Uses a risk kind that this scale-down has anyway. Queries come and go while the request waits, and must not void its
 * approvals.
 */
function endedQueriesRisk(load: LoadOrReason | null, to: number, object: string): RiskFact {
  const fact =
    to === 0 ? ({ kind: "scale-to-zero", level: "high" } as const) : ({ kind: "scale-down", level: "medium" } as const);
  const running = load === null || typeof load === "string" ? null : load.running;
  if (running === 0)
    return { ...fact, object, says: "No query was running. One that starts before the resize can fail." };
  const queries = running === null ? "running queries" : `the ${queriesText(running)} running now`;
  const rule = "A query fails when one of its workers is removed, unless the workers shut down gracefully.";
  return { ...fact, object, says: `This can end ${queries}. ${rule}` };
}
