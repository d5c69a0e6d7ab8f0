// Refuses bounds that an autoscaler would not take.

import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { fullName, typedName } from "../../../core/kube/kube.ts";
import { type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import { idleReplicas, isScaledObject, readBounds, type WantedBounds } from "../../../kubernetes/autoscalers/bounds.ts";
import type { Autoscaled } from "./read.ts";

/** `present` is the autoscaler as its owner has it. */
export function checkBounds(found: Autoscaled, present: JsonObject, wanted: WantedBounds): Refusal | null {
  const name = fullName(found.autoscaler.ref);
  const unfit = isScaledObject(present) ? checkIdle(name, present, wanted) : checkHpa(found, present, wanted);
  const { min, max } = readBounds(present, wanted);
  if (unfit !== null || min <= max) return unfit;
  if (wanted.max === undefined)
    return refuseWith({ max: String(min) }, `--min ${min} is above the maximum of ${name}, which is ${max}.`);
  if (wanted.min === undefined)
    return refuseWith({ min: String(max) }, `--max ${max} is below the minimum of ${name}, which is ${min}.`);
  return refuseWith({ min: String(max), max: String(min) }, `--min ${min} is above --max ${max}.`);
}

const refuseWith = (fix: Readonly<Record<string, string>>, message: string, hint = ""): Refusal =>
  withFixes([fix], refuse("bad-argument", message, hint));

function checkHpa({ workload }: Autoscaled, hpa: JsonObject, { min, max }: WantedBounds): Refusal | null {
  if (max === "default")
    return refuse("bad-argument", "A HorizontalPodAutoscaler has no default maximum.", "Give --max a number.");
  // With such a metric, the feature gate HPAScaleToZero allows it. The dry run shows whether that is on.
  const mayReachZero = listAt(hpa, "spec", "metrics").some((one) => /^(Object|External)$/.test(textAt(one, "type")));
  if (min !== 0 || mayReachZero) return null;
  const hint = `Its lowest minimum is 1. To stop all pods: \`/ops scale ${typedName(workload.ref)} 0\``;
  return refuse("bad-argument", "A HorizontalPodAutoscaler that measures its pods can't scale to 0.", hint);
}

/** Without its webhook, KEDA stores such bounds and then stops scaling. Source: its CheckReplicaCountBoundsAreValid. */
function checkIdle(name: string, scaledObject: JsonObject, { min }: WantedBounds): Refusal | null {
  const idle = idleReplicas(scaledObject);
  if (idle === null || min === undefined || (min !== "default" && min > idle)) return null;
  const message = `${name} has idleReplicaCount ${idle}, and its minimum must be above that.`;
  return refuseWith({ min: String(idle + 1) }, message, `It goes to ${idle} by itself while no trigger is active.`);
}
