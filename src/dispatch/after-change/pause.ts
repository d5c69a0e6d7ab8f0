// Stops the window of an armed undo while the change can't be checked, because nothing is known about its requester.

import type { Person } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { CheckedRequest } from "./conclude.ts";
import type { CheckUpdate } from "./record.ts";

/** After this, nobody expects the undo any more, and the window runs on. */
const maxPausedMs = dayMs;

/** Returns what to store in place of a check, or null if the check goes on. */
export function pauseUpdate(request: CheckedRequest, requester: Person | Refusal, now: number): CheckUpdate | null {
  const { pausedSince, pausedMs = 0 } = request.afterChange;
  const totalMs = pausedMs + Math.max(0, now - (pausedSince ?? now));
  const isUnknown = isRefusal(requester) && requester.code === "identity-unknown";
  const isWindowOpen = request.endedAt !== null && request.autoUndo?.state === "armed";

  if (isUnknown && isWindowOpen && totalMs < maxPausedMs) return pausedSince === undefined ? { pausedSince: now } : {};
  return pausedSince === undefined ? null : { pausedSince: undefined, pausedMs: Math.min(totalMs, maxPausedMs) };
}
