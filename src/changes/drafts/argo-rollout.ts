// Shared code of the verbs that change an Argo Rollout: RBAC rules, the goal, and preconditions.

import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, mapAt, textAt } from "../../core/json/json.ts";
import { exactName, typedName } from "../../core/kube/kube.ts";
import { type Invocation, objectChanges } from "../../core/records/plan.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { AccessRule } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { formatRolloutState, rolloutRevision, rolloutState } from "../../kubernetes/argo-rollout.ts";
import { isSuspendable } from "../../kubernetes/gitops/app.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import type { Rollout } from "../../kubernetes/live/rollouts.ts";
import { normalizeForChange } from "../../kubernetes/normalise.ts";

export const patchRollouts: AccessRule = { group: "argoproj.io", resource: "rollouts", verbs: ["patch"] };

/** Argo's own view roles do not allow `get` on the subresource. Recovery patches the object. */
export const patchRolloutStatus: readonly AccessRule[] = [
  patchRollouts,
  { group: "argoproj.io", resource: "rollouts", subresource: "status", verbs: ["get", "patch"] },
];

/** The equivalent workload verb on the same object, with the target written as rules on `args` see it. */
export function equivalentVerb(verb: "resume" | "rollback", { ref }: Live, args: Invocation["args"] = {}): Invocation {
  const target = exactName(ref);
  return { verb, args: { target, ...args } };
}

export const rolloutStatusHint = ({ ref }: Live): string => `Its state: \`/ops rollouts ${typedName(ref)}\``;

export function rolloutChangedRefusal(live: Live): Refusal {
  const message = `${typedName(live.ref)} has changed since you looked. ${formatRolloutState(rolloutState(live.object))}`;
  return refuse("plan-drifted", message, rolloutStatusHint(live));
}

/**
 * Refuses if the Rollout moved on since the request. A new digest is not enough: a request that needs no approval would
 * be replanned and act on the next step.
 */
export function checkRolloutUnchanged(live: Live, { approved = [] }: CommandContext, changed = live): Refusal | null {
  // A rollback may suspend its app first.
  const change = objectChanges(approved).find(({ object }) => !isSuspendable(object.kind));
  if (change === undefined) return null;
  const releaseKey = (object: Json) =>
    canonicalJson([
      textAt(object, "metadata", "annotations", rolloutRevision),
      mapAt(object, "status"),
      ...["template", "workloadRef", "strategy"].map((field) => mapAt(object, "spec", field)),
    ]);
  const isSame =
    change.object.uid === changed.ref.uid &&
    releaseKey(change.before) === releaseKey(normalizeForChange(change, changed.object));
  return isSame ? null : rolloutChangedRefusal(live);
}

export function checkNotPaused({ object, ref }: Live): Refusal | null {
  if (!rolloutState(object).isPausedByHand) return null;
  return refuse("paused", `Somebody paused ${typedName(ref)}.`, `First type \`/ops resume ${typedName(ref)}\``);
}

/** Refuses until the controller has seen the last change. An outdated status describes another step or template. */
export function checkStatusIsCurrent(live: Rollout): Refusal | null {
  const { object, workload } = live;
  const isTemplateSeen =
    workload === null ||
    textAt(object, "status", "workloadObservedGeneration") === String(at(workload.object, "metadata", "generation"));
  if (isTemplateSeen && rolloutState(object).isSeen) return null;
  return refuse(
    "busy",
    `The Argo Rollouts controller has not reacted to the last change of ${typedName(live.ref)}.`,
    `If this lasts, check that the controller runs. ${rolloutStatusHint(live)}`,
  );
}
