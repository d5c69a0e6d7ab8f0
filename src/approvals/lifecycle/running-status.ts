// Words what a running request is doing after a fault: it looks a call up, waits to try again, or waits for a halt to end.

import { findUnansweredCall, isHeld, isInDoubt } from "../../core/records/applied-progress.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { withFullStop } from "../../core/text/full-stop.ts";
import { plainTime } from "../../core/time/plain-time.ts";

export const findingOut = "The bot is finding out what became of a call.";

export const heldByHalt =
  "A halt holds it. It goes on after the halt, unless it is cancelled or its approval has expired by then.";

/** `request` has the step already, and still says what it said before. */
export function statusAfterStep(request: Request, step: StepRecord): string {
  // Otherwise the card would change back and forth at each try.
  if (isHeld(request) && (isInDoubt(step) || step.state === "not-started")) return request.says;

  // The last result of a batch may be a good one, and must not hide the fault of another.
  const unanswered = findUnansweredCall(request);
  return unanswered === undefined ? step.says : `${findingOut} ${unanswered.says}`;
}

export function formatWaiting(request: Request, why: string, expiresAt: number): string {
  return [
    `waiting to try again: ${withFullStop(why)}`,
    ...(findUnansweredCall(request) === undefined ? [] : ["Each try first finds out what became of the last call."]),
    ...(request.requirement === null ? [] : ["No new vote is needed."]),
    ...(Number.isFinite(expiresAt) ? [`The bot tries until ${plainTime(expiresAt)}.`] : []),
  ].join(" ");
}
