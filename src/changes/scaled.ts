// Recognises a `scale` of several workloads, and names each of them briefly.

import type { PreviewedChange } from "../core/records/object-change.ts";
import type { Plan } from "../core/records/plan.ts";

export const scalesSeveral = ({ verb, changes }: Pick<Plan, "verb" | "changes">): boolean =>
  verb === "scale" && changes.length > 1 && changes.every(({ kind }) => kind === "object");

/** The plan's title names the kind and the namespace that all of them share. */
export function shortestName(
  { object }: Pick<PreviewedChange, "object">,
  all: readonly Pick<PreviewedChange, "object">[],
): string {
  const parts = [object.name];
  if (all.some((other) => other.object.kind.kind !== object.kind.kind)) parts.unshift(object.kind.kind.toLowerCase());
  if (all.some((other) => other.object.namespace !== object.namespace)) parts.unshift(object.namespace ?? "");
  return parts.join("/");
}
