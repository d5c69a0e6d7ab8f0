// Computes when a freeze can block changes, from its window and its time conditions. For display only.

import type { Match } from "../../core/policy/match.ts";
import type { Freeze } from "../../core/policy/policy.ts";
import { mayHold } from "../cel/change-times.ts";
import { combineConditions } from "../policy/condition.ts";
import { timeConditions } from "../policy/match-time.ts";
import { isInForce } from "./freeze.ts";
import { type FreezeWindowTimes, freezeTimesOf } from "./freeze-times.ts";
import { edgesOfWindow, timeEdges } from "./time-edges.ts";

/** Search ranges in days. Most changes are near; the longest range covers a yearly freeze. */
const searchDays = [9, 40, 400] as const;

export function freezeSchedule(freeze: Freeze, now: number): FreezeWindowTimes {
  if (!hasTimeConditions(freeze.match)) return freezeTimesOf(freeze.window, now);
  const inForce = mayBlock(freeze, now);
  const begins = inForce ? null : nextChange(freeze, now, true);
  const from = inForce ? now : begins;
  return { inForce, begins, ends: from === null ? null : nextChange(freeze, from, false) };
}

/** Whether the match has time conditions. If not, the window alone says when the freeze holds. */
export function hasTimeConditions({ if: condition, ...match }: Match): boolean {
  const { hours = [], outside = [], calendars = [], outsideCalendars = [] } = match;
  return condition !== undefined || [hours, outside, calendars, outsideCalendars].some((list) => list.length > 0);
}

/** Whether the freeze may block anything at that time. */
function mayBlock({ match, window }: Freeze, at: number): boolean {
  if (!isInForce(window, at) || combineConditions(timeConditions(match, at)) === "no") return false;
  return match.if === undefined || mayHold(match.if, at);
}

/** The first time after `after` at which the freeze starts (if `blocks`) or stops blocking; null if there is none in range. */
function nextChange(freeze: Freeze, after: number, blocks: boolean): number | null {
  for (const days of searchDays) {
    const span = { from: after, days };
    const edges = [...edgesOfWindow(freeze.window, span), ...timeEdges(freeze.match, span)].map(({ at }) => at);
    const laterEdges = [...new Set(edges)].filter((at) => at > after).sort((a, b) => a - b);
    const found = laterEdges.find((at) => mayBlock(freeze, at) === blocks);
    if (found !== undefined) return found;
  }
  return null;
}
