// Says what new bounds do to a workload: the lines on the card, the risks, and the goal.

import { type JsonObject, textAt } from "../../../core/json/json.ts";
import { labelsOf, typedName } from "../../../core/kube/kube.ts";
import type { AffectedWorkload } from "../../../core/policy/edited.ts";
import type { Goal } from "../../../core/records/plan.ts";
import { counted } from "../../../core/text/plural.ts";
import {
  type Bounds,
  findPause,
  idleReplicas,
  isScaledObject,
  readBounds,
} from "../../../kubernetes/autoscalers/bounds.ts";
import { findCondition } from "../../../kubernetes/find-condition.ts";
import { autoscalerJudge } from "../../../kubernetes/judges/autoscaler.ts";
import type { Autoscaled } from "./read.ts";

export function effectLines(found: Autoscaled, next: Bounds): readonly string[] {
  const { autoscaler, hpa, workload, replicas, others } = found;
  const rivals = others.map(({ ref }) => `${ref.kind.kind} ${ref.name}`).join(" and ");
  return [
    `${workload.ref.name} has ${counted(replicas, "replica")} now. ${formatEffect(found, next)}`,
    ...(hpa === null && findPause(autoscaler.object) === null
      ? [`KEDA has made no HPA for it, so the bounds may have no effect: \`/ops diagnose ${typedName(workload.ref)}\``]
      : []),
    ...(rivals === "" ? [] : [`It is also scaled by ${rivals}, and they work against each other.`]),
  ];
}

/** Source: kubernetes pkg/controller/podautoscaler/horizontal.go, and KEDA's pkg/scaling/executor. */
function formatEffect({ autoscaler: { object }, hpa, workload, replicas }: Autoscaled, { min, max }: Bounds): string {
  const [pause, idle, old] = [findPause(object), idleReplicas(object), readBounds(object)];
  if (pause !== null) return `KEDA is paused, so nothing happens until the annotation ${pause} is removed.`;
  if (replicas === 0 && !isScaledObject(object) && old.min > 0)
    return `Its autoscaler is off until it has some: \`/ops scale ${typedName(workload.ref)} ${Math.max(min, 1)}\``;
  if (replicas === 0 && (min === 0 || idle !== null))
    return `It stays at 0 until there is work, and then starts with ${Math.max(min, 1)}.`;
  if (replicas < min) return `It scales up to ${min} at once.`;
  if (replicas > max) return `It scales down to ${max} at once, whatever the load.`;
  const limit = textAt(findCondition(hpa?.object ?? {}, "ScalingLimited"), "reason");
  if (limit === "TooManyReplicas" && max > replicas)
    return `Its load asks for more, so it scales up, to ${max} at most.`;
  if (limit === "TooFewReplicas" && min < replicas)
    return `Its load needs fewer, so it scales down, to ${min} at least.`;
  return "That is within the new bounds, so nothing happens at once.";
}

/** The policy decides each bound that changes as a `scale` of the workload, and of the one whose pods it has taken over. */
export function affectedWorkloads(found: Autoscaled, present: JsonObject, next: Bounds): readonly AffectedWorkload[] {
  const { autoscaler, workload, referred, replicas } = found;
  const olds = [readBounds(autoscaler.object), readBounds(present)];
  const changed = (["min", "max"] as const).filter((bound) => olds.some((old) => old[bound] !== next[bound]));
  // A bound that is only written out, or left to its default, is still decided as a `scale`.
  const scalesTo = changed.length === 0 ? [next.min] : changed.map((bound) => next[bound]);
  return [workload, referred ?? []]
    .flat()
    .map(({ object, ref }) => ({ object: ref, labels: labelsOf(object), replicas, scalesTo }));
}

/** KEDA gives its HPA a minimum of 1 at least, and makes it again after a pause, with another uid. */
export function boundGoals({ autoscaler, hpa }: Autoscaled, { min, max }: Bounds): readonly Goal[] {
  const status = { kind: "status", judge: autoscalerJudge.name } as const;
  if (!isScaledObject(autoscaler.object)) return [{ ...status, object: autoscaler.ref, expected: { min, max } }];
  const stored: Goal = { kind: "present", object: autoscaler.ref };
  if (hpa === null || findPause(autoscaler.object) !== null) return [stored];
  const wakes = min > 0 && idleReplicas(autoscaler.object) === null;
  const expected = { min: Math.max(min, 1), max, byKeda: true, wakes };
  return [stored, { ...status, object: { ...hpa.ref, uid: "" }, expected }];
}
