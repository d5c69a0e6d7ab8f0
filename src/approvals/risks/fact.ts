// Shared functions for building risk facts and comparing an object before and after a change.

import { displayedObject } from "../../changes/hidden-change.ts";
import { sameJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { atDynamicPath, type CheckedPath, type Path, type Shape, type WithStates } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";

/** A change whose object is read as a `T`. Its kind must still be tested. */
export type KubeChange<T> = WithStates<PreviewedChange, T>;

/** One family of risk facts. It reads the object before and after the dry run, never the submitted manifest. */
export type RiskFamily = (change: PreviewedChange) => readonly RiskFact[];

export function riskFact(kind: RiskKind, level: RiskFact["level"], message: string, change: PreviewedChange): RiskFact {
  return { kind, level, says: message, object: fullName(change.object) };
}

export function nameOf(change: PreviewedChange): string {
  const { kind, name } = displayedObject(change);
  return `${kind.kind} ${name}`;
}

export function isKind(change: PreviewedChange, group: string, ...kinds: readonly string[]): boolean {
  return change.object.kind.group === group && kinds.includes(change.object.kind.kind);
}

/** Whether the value at a path differs after the change, including when the object is created or deleted. */
export function changesField<C extends PreviewedChange, const P extends Path>(
  change: C,
  ...path: CheckedPath<Shape<C["after"]>, P>
): boolean {
  return !sameJson(atDynamicPath(change.before, ...(path as Path)), atDynamicPath(change.after, ...(path as Path)));
}

export function readStrings(list: readonly Json[]): readonly string[] {
  return list.filter((item): item is string => typeof item === "string");
}
