// Checks what a person gives with a use of break-glass: its reason, and how long its access lasts.

import type { BreakGlass } from "../../core/records/break-glass.ts";
import type { Refusal } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { forbidden } from "./break-glass.ts";
import { checkReason } from "./reason.ts";

/** Limits unapproved access to the policy's maximum duration. Without a maximum, break-glass gives no access. */
export function checkBreakGlassDuration(
  { maxForMs }: Pick<BreakGlass, "maxForMs">,
  description: string,
  lengthMs: number,
): Refusal | null {
  if (maxForMs === null)
    return forbidden(`${description}, and break-glass can't give access.`, "Wait for its approvals.");
  if (lengthMs <= maxForMs) return null;
  const max = formatDuration(maxForMs);
  return forbidden(
    `${description}, and break-glass gives at most ${max}.`,
    `Request it for ${max}, or wait for its approvals.`,
  );
}

/** Checks the form of the reason. Break-glass always needs one. */
export function checkBreakGlassReason(rule: BreakGlass, reason: string): Refusal | null {
  const form = rule.reason.kind === "optional" ? ({ kind: "required" } as const) : rule.reason;
  return checkReason(form, reason, "use break-glass for");
}
