// When a freeze can stop something: its window, and what its rule asks of the time. For telling people, never for deciding.

import type { Match } from "../../core/policy/match.ts";
import type { Freeze } from "../../core/policy/policy.ts";
import { mayHold } from "../cel/turns.ts";
import { together } from "../policy/condition.ts";
import { timeConditions } from "../policy/match-time.ts";
import { edgesOf, edgesOfWindow } from "./edges.ts";
import { isInForce } from "./freeze.ts";
import { type Times, timesOf } from "./freeze-times.ts";

/** Most turns are near; the furthest is that of a freeze that comes once a year. */
const spans = [9, 40, 400] as const;

export function courseOf(freeze: Freeze, now: number): Times {
  if (!asksForTime(freeze.match)) return timesOf(freeze.window, now);
  const inForce = mayStop(freeze, now);
  const begins = inForce ? null : turn(freeze, now, true);
  const from = inForce ? now : begins;
  return { inForce, begins, ends: from === null ? null : turn(freeze, from, false) };
}

/** Whether its window alone says when it holds. */
export function asksForTime({ if: condition, ...match }: Match): boolean {
  const { hours = [], outside = [], calendars = [], outsideCalendars = [] } = match;
  return condition !== undefined || [hours, outside, calendars, outsideCalendars].some((each) => each.length > 0);
}

/** Whether there may be something that it stops at that moment. */
function mayStop({ match, window }: Freeze, at: number): boolean {
  if (!isInForce(window, at) || together(timeConditions(match, at)) === "no") return false;
  return match.if === undefined || mayHold(match.if, at);
}

/** The first moment after one at which it begins (`to`), or ends, to stop something; null where none is near. */
function turn(freeze: Freeze, after: number, to: boolean): number | null {
  for (const days of spans) {
    const span = { from: after, days };
    const edges = [...edgesOfWindow(freeze.window, span), ...edgesOf(freeze.match, span)].map(({ at }) => at);
    const ahead = [...new Set(edges)].filter((at) => at > after).sort((a, b) => a - b);
    const found = ahead.find((at) => mayStop(freeze, at) === to);
    if (found !== undefined) return found;
  }
  return null;
}
