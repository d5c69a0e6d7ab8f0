// Evaluates a rule's time conditions: weekly hours and calendar days, each in its own time zone.
import type { Match } from "../../core/policy/match.ts";
import { isOnCalendar, isWithin } from "../freezes/freeze.ts";
import { formatApproverHours } from "../quorum/hours.ts";
import { type Condition, type ConditionResult, yesOrNo } from "./condition.ts";

export function timeConditions(match: Match, now: number): readonly Condition[] {
  const { hours = [], outside = [], calendars = [], outsideCalendars = [] } = match;
  const conditions: Condition[] = [];
  const add = (description: string, holds: () => boolean) =>
    conditions.push({ description, holds: evaluateOrUnknown(holds) });
  if (hours.length > 0)
    add(`within ${formatApproverHours([hours])}`, () => hours.some((entry) => isWithin(entry, now)));
  if (outside.length > 0)
    add(`outside ${formatApproverHours([outside])}`, () => !outside.some((entry) => isWithin(entry, now)));
  const names = (list: typeof calendars) => list.map((calendar) => calendar.name).join(" or ");
  if (calendars.length > 0)
    add(`on a day of ${names(calendars)}`, () => calendars.some((entry) => isOnCalendar(entry, now)));
  if (outsideCalendars.length > 0)
    add(`on no day of ${names(outsideCalendars)}`, () => !outsideCalendars.some((entry) => isOnCalendar(entry, now)));
  return conditions;
}

/** Loading rejects unknown time zones, but a stored policy may still name one. */
function evaluateOrUnknown(holds: () => boolean): ConditionResult {
  try {
    return yesOrNo(holds());
  } catch {
    return "open";
  }
}
