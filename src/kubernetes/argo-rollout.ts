// Reads the state of an Argo Rollouts Rollout: its revision, step, weight and analyses.

import type { Json } from "../core/json/json.ts";
import { at, type Kube, type KubeValue, listAt, mapAt, numberAt, textAt } from "../core/kube/fields.ts";
import type { ArgoRollout, RolloutStep } from "../core/kube/shapes.ts";

export const rolloutResource = "rollouts.argoproj.io";
export const rolloutRevision = "rollout.argoproj.io/revision";
export const rolloutHash = "rollouts-pod-template-hash";

/** A verb that takes a Deployment takes a Rollout too. Without `kinds`, it takes every kind. */
export const takesRollouts = ({ kinds }: { readonly kinds: readonly string[] }): boolean =>
  kinds.length === 0 || kinds.includes("deployments.apps");

export interface RolloutState {
  readonly revision: number;
  readonly hash: string;
  readonly isBlueGreen: boolean;
  readonly steps: readonly Json[];
  /** Counted from 0. It is the number of steps once all are done. */
  readonly step: number;
  /** The share that the newest revision has now, in percent. */
  readonly weight: number;
  /** A canary without a traffic router only divides its pods. */
  readonly weightOf: "traffic" | "pods";
  readonly phase: string;
  readonly message: string;
  /** Why the controller waits. */
  readonly pauses: readonly string[];
  readonly isPausedByHand: boolean;
  readonly isAborted: boolean;
  readonly isStable: boolean;
  /** False while the controller has not reacted to the last change: its phase is then out of date. */
  readonly isSeen: boolean;
}

export function rolloutState(rollout: Kube<ArgoRollout>): RolloutState {
  const status = mapAt(rollout, "status");
  const hash = textAt(status, "currentPodHash");
  const isBlueGreen = at(rollout, "spec", "strategy", "blueGreen") !== undefined;
  const isStable = hash !== "" && hash === status.stableRS;
  return {
    hash,
    isBlueGreen,
    isStable,
    revision: Number(textAt(rollout, "metadata", "annotations", rolloutRevision)) || 0,
    steps: listAt(rollout, "spec", "strategy", "canary", "steps"),
    step: numberAt(status, 0, "currentStepIndex"),
    ...(isBlueGreen
      ? { weightOf: "traffic", weight: at(status, "blueGreen", "activeSelector") === hash ? 100 : 0 }
      : canaryWeight(rollout, isStable ? "stable" : "canary")),
    phase: textAt(status, "phase"),
    message: plainLine(textAt(status, "message")),
    pauses: listAt(status, "pauseConditions").map((pause) => textAt(pause, "reason")),
    isPausedByHand: at(rollout, "spec", "paused") === true,
    isAborted: status.abort === true,
    isSeen: isSeen(rollout),
  };
}

function canaryWeight(
  rollout: Kube<ArgoRollout>,
  side: "canary" | "stable",
): Pick<RolloutState, "weight" | "weightOf"> {
  const percent = (part: number, whole: number) => (whole > 0 ? Math.ceil((100 * part) / whole) : 0);
  const status = at(rollout, "status");
  const router = at(rollout, "spec", "strategy", "canary", "trafficRouting");
  if (router === undefined)
    return {
      weightOf: "pods",
      weight: percent(numberAt(status, 0, "updatedReplicas"), numberAt(status, 0, "replicas")),
    };
  const routed = numberAt(status, 0, "canary", "weights", side, "weight");
  return { weightOf: "traffic", weight: percent(routed, numberAt(router, 100, "maxTrafficWeight")) };
}

/** A status patch raises no generation, so each has its own check (utils/rollout/rolloututil.go, rollout/pause.go). */
function isSeen(rollout: Kube<ArgoRollout>): boolean {
  const status = at(rollout, "status");
  const isUnpausing = at(status, "controllerPause") === true && listAt(status, "pauseConditions").length === 0;
  return (
    textAt(status, "observedGeneration") === String(at(rollout, "metadata", "generation")) &&
    (at(status, "abort") === true) === (textAt(status, "abortedAt") !== "") &&
    !isUnpausing
  );
}

const analysisPaths = [
  ["Step analysis", "canary", "currentStepAnalysisRunStatus"],
  ["Background analysis", "canary", "currentBackgroundAnalysisRunStatus"],
  ["Pre-promotion analysis", "blueGreen", "prePromotionAnalysisRunStatus"],
  ["Post-promotion analysis", "blueGreen", "postPromotionAnalysisRunStatus"],
] as const;

export function analysisLines(rollout: Kube<ArgoRollout>): readonly string[] {
  return analysisPaths.flatMap(([title, ...path]) => {
    const run = at(at(rollout, "status"), ...path);
    const field = (name: "name" | "status" | "message"): string => textAt(run, name);
    return field("name") === ""
      ? []
      : [plainLine(`${title} ${field("name")}: ${field("status") || "Pending"}. ${field("message")}`)];
  });
}

export function formatRolloutStep(step: KubeValue<RolloutStep> | undefined): string {
  const [kind = "empty"] = Object.keys(mapAt(step));
  if (kind === "setWeight") return `set weight ${numberAt(step, 0, kind)}`;
  if (kind !== "pause") return plainLine(kind);
  const duration = at(step, "pause", "duration");
  return duration === undefined
    ? "pause until promoted"
    : plainLine(`pause for ${String(duration).replace(/^\d+$/, "$&s")}`);
}

export function formatRolloutState({ revision, weight, weightOf, step, steps, isAborted }: RolloutState): string {
  const stepText =
    step < steps.length && !isAborted
      ? `, at step ${step + 1} of ${steps.length} (${formatRolloutStep(steps[step])})`
      : "";
  return `Revision ${revision} has ${weight}% of the ${weightOf}${stepText}.`;
}

/** Text from the cluster must not pass for a command. Errors of metric providers quote addresses, which can hold keys. */
function plainLine(text: string): string {
  const line = text
    .replace(/https?:\/\/(?:\[redacted: [\w ]+\]|[^\s"])+/g, "(address)")
    .replace(/[\s`]+/g, " ")
    .trim();
  return line.length > 300 ? `${line.slice(0, 300)}…` : line;
}
