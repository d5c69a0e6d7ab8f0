// Reads the state of custom resources through what most operators share: a Ready condition.

import { at, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import { conditionIn, conditionOf } from "./conditions.ts";

export const isCustomApi = (apiVersion: string): boolean =>
  apiVersion.includes("/") && !isBuiltInGroup(apiVersion.split("/")[0] ?? "");

/** OpenKruise has a kind of the same name. */
export const isArgoRollout = (object: KubeObject): boolean =>
  object.kind === "Rollout" && textAt(object, "apiVersion").startsWith("argoproj.io/");

/**
 * True for a custom resource that reports its own state. `logs` and `rollback` don't treat it as a workload, so a
 * finding about pods stays on the workload that it created.
 */
export const reportsOwnState = (object: KubeObject): boolean =>
  isCustomApi(textAt(object, "apiVersion")) && (isArgoRollout(object) || conditionOf(object, "Ready") !== undefined);

const restingReasons = /^(?:Suspended|Paused|ReconcilePaused|Stopped|Hibernated|Completed|Succeeded|VMINotExists)$/i;

/** It is not ready on purpose: switched off, finished, or being deleted. */
const isInactive = (object: KubeObject): boolean =>
  ["suspend", "suspended", "paused"].some((field) => at(object, "spec", field) === true) ||
  textAt(object, "metadata", "deletionTimestamp") !== "" ||
  restingReasons.test(conditionIn(object, "Ready")?.reason ?? "");

export const isUnready = (object: KubeObject): boolean =>
  conditionIn(object, "Ready")?.isFalse === true && !isInactive(object);

/** The condition is about an earlier spec. */
export function isOutdated(object: KubeObject): boolean {
  const generation = numberAt(object, 0, "metadata", "generation");
  return numberAt(conditionOf(object, "Ready"), generation, "observedGeneration") < generation;
}
