// A fake HorizontalPodAutoscaler controller whose load always fits the replicas. It only keeps them within its bounds.
// Like the real one, it leaves a workload at zero alone and sets no observedGeneration.

import { asNumber, asObject, asString, at } from "../json.ts";
import { type KubeObject, keyOf } from "../object.ts";
import { ROLLOUTS } from "./argo-rollout.ts";
import { type ControllerContext, condition, kindOf, MANAGER, now, numberAt, setStatus } from "./context.ts";

export const AUTOSCALERS = "autoscaling/horizontalpodautoscalers";
const TARGETS: Readonly<Record<string, string>> = {
  Deployment: "apps/deployments",
  StatefulSet: "apps/statefulsets",
  Rollout: ROLLOUTS,
};

interface Target {
  readonly resource: string;
  readonly object: KubeObject;
}

export function targetOf(context: ControllerContext, autoscaler: KubeObject): Target | undefined {
  const resource = TARGETS[asString(at(autoscaler, "spec", "scaleTargetRef", "kind"))] ?? "";
  const name = asString(at(autoscaler, "spec", "scaleTargetRef", "name"));
  const object = context.registry.storage.get(resource, { namespace: autoscaler.metadata.namespace ?? "", name });
  return object && { resource, object };
}

export function setReplicas(context: ControllerContext, target: Target, replicas: number, manager = MANAGER): void {
  context.registry.update(kindOf(context, target.resource), keyOf(target.object), { manager }, (current) => ({
    ...current,
    spec: { ...asObject(current.spec), replicas },
  }));
}

export function reconcileAutoscaler(context: ControllerContext, autoscaler: KubeObject): void {
  const kind = asString(at(autoscaler, "spec", "scaleTargetRef", "kind"));
  const name = asString(at(autoscaler, "spec", "scaleTargetRef", "name"));
  const target = targetOf(context, autoscaler);
  const time = (type: string): string => asString(condition(autoscaler, type)?.lastTransitionTime, now(context));
  const able = (type: string, status: string, reason: string, message: string) => ({
    type,
    status,
    reason,
    message,
    lastTransitionTime: time(type),
  });
  if (target === undefined) {
    const message = `the HPA controller was unable to get the target's current scale: ${kind.toLowerCase()}s.apps "${name}" not found`;
    setStatus(context, AUTOSCALERS, autoscaler, {
      desiredReplicas: 0,
      currentMetrics: null,
      conditions: [able("AbleToScale", "False", "FailedGetScale", message)],
    });
    return;
  }
  const replicas = numberAt(target.object, "spec", "replicas");
  if (replicas === 0) {
    const conditions = [
      able("AbleToScale", "True", "SucceededGetScale", "the HPA controller was able to get the target's current scale"),
      able(
        "ScalingActive",
        "False",
        "ScalingDisabled",
        "scaling is disabled since the replica count of the target is zero",
      ),
    ];
    setStatus(context, AUTOSCALERS, autoscaler, { desiredReplicas: 0, currentMetrics: null, conditions });
    return;
  }
  const min = asNumber(at(autoscaler, "spec", "minReplicas"), 1);
  const desiredReplicas = Math.min(Math.max(replicas, min), numberAt(autoscaler, "spec", "maxReplicas"));
  if (desiredReplicas !== replicas) setReplicas(context, target, desiredReplicas);
  setStatus(context, AUTOSCALERS, autoscaler, {
    currentReplicas: replicas,
    desiredReplicas,
    currentMetrics: [
      { type: "Resource", resource: { name: "cpu", current: { averageUtilization: 54, averageValue: "108m" } } },
    ],
    conditions: [
      able("AbleToScale", "True", "ReadyForNewScale", "recommended size matches current size"),
      able(
        "ScalingActive",
        "True",
        "ValidMetricFound",
        "the HPA was able to successfully calculate a replica count from cpu resource utilization (percentage of request)",
      ),
      able("ScalingLimited", "False", "DesiredWithinRange", "the desired count is within the acceptable range"),
    ],
  });
}
