// A fake Argo Rollouts controller: weights by pod count, pauses, blue-green and workloadRef, but no analysis.
import { templateHash } from "../identity.ts";
import { asNumber, asObject, asObjects, asString, at, clone, ensureObject, equal, type JsonObject } from "../json.ts";
import { controllerReference, type KubeObject, keyOf } from "../object.ts";
import { type ControllerContext, change, isPodActive, isPodReady, kindOf, now, owned, setStatus } from "./context.ts";

export const ROLLOUTS = "argoproj.io/rollouts";
const SETS = "apps/replicasets";
const HASH = "rollouts-pod-template-hash";
const REVISION = "rollout.argoproj.io/revision";
const manager = "rollouts-controller";

const hashOf = (set: KubeObject): string => set.metadata.labels?.[HASH] ?? "";
const revisionOf = (object: KubeObject): number => Number(object.metadata.annotations?.[REVISION] ?? 0);
const count = (sets: readonly KubeObject[], field: string): number =>
  sets.reduce((sum, set) => sum + asNumber(at(set, "status", field)), 0);
const stepsOf = (rollout: KubeObject) => asObjects(at(rollout, "spec", "strategy", "canary", "steps"));
const blueGreenOf = (rollout: KubeObject) => at(rollout, "spec", "strategy", "blueGreen");

export function reconcileRollout(context: ControllerContext, rollout: KubeObject): void {
  // Such a Rollout belongs to another instance of the controller.
  if (rollout.metadata.labels?.["argo-rollouts.argoproj.io/controller-instance-id"] !== undefined) return;
  const name = asString(at(rollout, "spec", "workloadRef", "name"));
  const holder = name === "" ? rollout : context.registry.storage.get("apps/deployments", { ...keyOf(rollout), name });
  if (holder === undefined) return;
  const newest = newestSet(context, rollout, asObject(at(holder, "spec", "template")));
  const hash = hashOf(newest);
  const old = asObject(rollout.status);
  const status = old.currentPodHash === hash ? clone(old) : { currentPodHash: hash, stableRS: old.stableRS ?? hash };
  const isScaled = scale(context, rollout, status);
  const next = advanced(rollout, status, { isScaled, time: now(context) });
  const sets = owned(context, SETS, rollout);
  const isBlueGreen = blueGreenOf(rollout) !== undefined;
  if (isBlueGreen) pointService(context, rollout, asString(next.stableRS));
  const seen = {
    ...next,
    ...restarted(context, rollout, sets),
    ...phaseOf(rollout, next, isScaled && status.stableRS === hash ? "Healthy" : "Progressing"),
    ...(isBlueGreen ? { blueGreen: { activeSelector: next.stableRS } } : {}),
    ...(name === "" ? {} : { workloadObservedGeneration: String(holder.metadata.generation) }),
    observedGeneration: String(rollout.metadata.generation),
    replicas: count(sets, "replicas"),
    updatedReplicas: count([newest], "replicas"),
    availableReplicas: count(sets, "availableReplicas"),
  };
  setStatus(context, ROLLOUTS, rollout, seen, manager);
}

/** Evicts one older pod at a time, while all others are available. */
function restarted(context: ControllerContext, rollout: KubeObject, sets: readonly KubeObject[]): JsonObject {
  const [restartAt, last] = [
    asString(at(rollout, "spec", "restartAt")),
    asString(at(rollout, "status", "restartedAt")),
  ];
  const unchanged = last === "" ? {} : { restartedAt: last };
  if (restartAt === "" || restartAt === last) return unchanged;
  const pods = sets.flatMap((set) => owned(context, "/pods", set)).filter(isPodActive);
  const wanted = sets.reduce((sum, set) => sum + asNumber(at(set, "spec", "replicas")), 0);
  if (pods.filter(isPodReady).length < wanted) return unchanged;
  const older = pods.find((pod) => asString(pod.metadata.creationTimestamp) < restartAt);
  if (older === undefined) return { restartedAt: restartAt };
  context.registry.delete(kindOf(context, "/pods"), keyOf(older), {});
  return unchanged;
}

/** Finds or creates the ReplicaSet of the template, and gives it the highest revision. */
function newestSet(context: ControllerContext, rollout: KubeObject, template: JsonObject): KubeObject {
  const labelled = (hash: string): JsonObject => {
    const copy = clone(template);
    ensureObject(copy, "metadata", "labels")[HASH] = hash;
    return copy;
  };
  const hash = templateHash(template);
  const labels = at(labelled(hash), "metadata", "labels");
  const body = {
    metadata: { name: `${rollout.metadata.name}-${hash}`, labels, ownerReferences: [controllerReference(rollout)] },
    spec: { replicas: 0, selector: { matchLabels: labels }, template: labelled(hash) },
  };
  const sets = owned(context, SETS, rollout);
  const set =
    sets.find((one) => hashOf(one) === hash || equal(at(one, "spec", "template"), labelled(hashOf(one)))) ??
    context.registry.create(kindOf(context, SETS), keyOf(rollout).namespace, body, { manager });
  const revision = Math.max(1, ...sets.map((one) => revisionOf(one) + (one === set ? 0 : 1)));
  const number = (copy: KubeObject): void => {
    ensureObject(copy, "metadata", "annotations")[REVISION] = String(revision);
  };
  change(context, ROLLOUTS, rollout, number);
  return change(context, SETS, set, number);
}

function weightOf(rollout: KubeObject, status: JsonObject): number {
  const [steps, step] = [stepsOf(rollout), asNumber(status.currentStepIndex)];
  if (status.stableRS === status.currentPodHash) return 100;
  if (status.abort === true) return 0;
  if (status.promoteFull === true || step >= steps.length) return 100;
  return asNumber(steps.slice(0, step + 1).findLast((one) => "setWeight" in one)?.setWeight);
}

/** Sizes the ReplicaSets. True once all have their pods. */
function scale(context: ControllerContext, rollout: KubeObject, status: JsonObject): boolean {
  const weight = weightOf(rollout, status);
  const shares = new Map([
    [status.stableRS, blueGreenOf(rollout) === undefined ? 100 - weight : 100],
    [status.currentPodHash, weight],
  ]);
  const sized = owned(context, SETS, rollout).map((set) => {
    const replicas = Math.ceil((asNumber(at(rollout, "spec", "replicas"), 1) * (shares.get(hashOf(set)) ?? 0)) / 100);
    change(context, SETS, set, (copy) => Object.assign(ensureObject(copy, "spec"), { replicas }));
    return count([set], "availableReplicas") === replicas && count([set], "replicas") === replicas;
  });
  return sized.every(Boolean);
}

function advanced(
  rollout: KubeObject,
  status: JsonObject,
  { isScaled, time }: { isScaled: boolean; time: string },
): JsonObject {
  const { currentPodHash, stableRS } = status;
  const [steps, step] = [stepsOf(rollout), asNumber(status.currentStepIndex)];
  const atStep = (currentStepIndex: number) => ({ currentPodHash, stableRS, currentStepIndex });
  const promoted = { ...atStep(steps.length), stableRS: currentPodHash };
  if (stableRS === currentPodHash) return promoted;
  if (status.abort === true) return { ...atStep(0), abort: true, abortedAt: status.abortedAt ?? time };
  if (status.abortedAt !== undefined) return atStep(0);
  if (at(rollout, "spec", "paused") === true || !isScaled) return status;
  if (status.promoteFull === true) return promoted;
  if (asObjects(status.pauseConditions).length > 0 || steps[step]?.analysis !== undefined) return status;
  const waits = steps[step]?.pause !== undefined || at(blueGreenOf(rollout), "autoPromotionEnabled") === false;
  // A pause of the controller's whose condition is gone was promoted.
  if (!waits || status.controllerPause === true) return step < steps.length ? atStep(step + 1) : promoted;
  const reason = steps.length > 0 ? "CanaryPauseStep" : "BlueGreenPause";
  return { ...atStep(step), controllerPause: true, pauseConditions: [{ reason, startTime: time }] };
}

function phaseOf(rollout: KubeObject, status: JsonObject, otherwise: string): JsonObject {
  if (status.abort === true)
    return { phase: "Degraded", message: `RolloutAborted: Rollout aborted update to revision ${revisionOf(rollout)}` };
  const message =
    at(rollout, "spec", "paused") === true ? "manually paused" : asString(at(status, "pauseConditions", 0, "reason"));
  return { phase: message === "" ? otherwise : "Paused", message };
}

function pointService(context: ControllerContext, rollout: KubeObject, hash: string): void {
  const name = asString(at(blueGreenOf(rollout), "activeService"));
  const service = context.registry.storage.get("/services", { ...keyOf(rollout), name });
  if (service !== undefined)
    change(context, "/services", service, (copy) =>
      Object.assign(ensureObject(copy, "spec", "selector"), { [HASH]: hash }),
    );
}
