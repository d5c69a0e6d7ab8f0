// Finds degraded Argo Rollouts, and custom resources whose operator reports that they are not ready.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { analysisLines, rolloutHash, rolloutRevision, rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { brief } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { conditionIn } from "../conditions.ts";
import { isArgoRollout, isOutdated, isUnready } from "../custom.ts";
import type { Next } from "../finding.ts";
import { keyOf, nameOf } from "../named.ts";
import { momentAt } from "../times.ts";
import type { World } from "../world.ts";
import { deliveryCauses } from "./delivery.ts";

const degraded: Cause = {
  slug: "argo-rollout-degraded",
  layer: "rollout",
  means: "An Argo Rollout was aborted, is not up within its deadline, or has a spec that its controller refuses.",
  shownBy: "The Rollout's phase Degraded, with its message and its analyses.",
  fix: "Abort it, or go back to the stable revision. Retry it when the cause is gone.",
  find: (world) =>
    world.custom.filter(isArgoRollout).flatMap((rollout) => {
      const { phase, isSeen, isAborted, revision, message } = rolloutState(rollout);
      // After `retry` or a new template the phase is left over until the controller reacts.
      if (phase !== "Degraded" || !isSeen) return [];
      const on = nameOf(rollout);
      const since = momentAt(rollout, "status", "abortedAt") ?? conditionIn(rollout, "Progressing")?.since ?? null;
      return [
        {
          object: on,
          since,
          harmed: [on],
          says: `The Rollout ${on.name} is degraded${isAborted ? `: revision ${revision} was aborted` : ""}`,
          evidence: [
            { says: message || "Its phase is Degraded.", weight: 80 },
            ...analysisLines(rollout).map((says) => ({ says, weight: 5 })),
          ],
          next: [...recoverySteps(world, rollout), { kind: "run", label: "Its steps", verb: "rollouts", on }],
        },
      ];
    }),
};

function recoverySteps(world: World, rollout: KubeObject): readonly Next[] {
  const [{ isAborted, isStable }, on] = [rolloutState(rollout), nameOf(rollout)];
  const hash = textAt(rollout, "status", "stableRS");
  if (isStable || hash === "") return [];
  if (!isAborted) return [{ kind: "run", label: "Abort", verb: "abort", on }];
  const stable = world
    .all("ReplicaSet")
    .find((set) => world.controller(set) === rollout && textAt(set, "metadata", "labels", rolloutHash) === hash);
  const to = Number(textAt(stable, "metadata", "annotations", rolloutRevision));
  return to > 0 ? [{ kind: "run", label: `Go back to ${to}`, verb: "undo", on, flags: `--to ${to}` }] : [];
}

/** Operators need some minutes to create or change what they manage. */
const usualMs = 10 * minuteMs;

const notReady: Cause = {
  slug: "custom-resource-not-ready",
  layer: "workload",
  means: "An operator says that its object is not ready, and the object is neither suspended nor finished.",
  shownBy: "The object's condition Ready, false for 10 minutes. A shorter time is a hint, if you ask about the object.",
  fix: "Read the operator's message and the object's events.",
  find: (world) => {
    const known = new Set(deliveryCauses.flatMap(({ find }) => find(world)).map(({ object }) => keyOf(object)));
    return world.custom.filter(isUnready).flatMap((object) => {
      const [on, ready] = [nameOf(object), conditionIn(object, "Ready")];
      if (ready === null || known.has(keyOf(on))) return [];
      const from = ready.since ?? momentAt(object, "metadata", "creationTimestamp") ?? world.at;
      const isLasting = world.at - from >= usualMs && !isOutdated(object);
      const isAsked = world.target !== null && keyOf(world.target) === keyOf(on);
      // These harm nobody while their Secret is valid, and their own causes report when it is not.
      if (!isAsked && (!isLasting || ["Certificate", "ExternalSecret"].includes(on.kind))) return [];
      const said = [ready.reason, ready.message].filter((text) => text !== "").join(": ");
      return [
        {
          object: on,
          since: ready.since,
          harmed: [on],
          says: `${on.kind} ${on.name} is not ready${isLasting ? "" : " yet"}`,
          evidence: [{ says: brief(said || "Its condition Ready is false.", 300), weight: isLasting ? 75 : 40 }],
          next: [
            { kind: "run", label: "Describe", verb: "describe", on },
            { kind: "run", label: "Events", verb: "events", on },
          ],
        },
      ];
    });
  },
};

export const customCauses: readonly Cause[] = [degraded, notReady];
