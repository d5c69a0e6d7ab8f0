// Converts wall-clock hours and calendar days in a time zone to timestamps.
import type { Calendar, WeeklyWindow } from "../../core/policy/policy.ts";
import { dayMs, minuteMs } from "../../core/time/duration.ts";
import { firstMomentAt } from "../../core/time/zone.ts";
import { hourRanges, localTime } from "./freeze.ts";

export interface Span {
  readonly from: number;
  readonly days: number;
}

/** Each moment of a span at which weekly hours begin or end. */
export function hoursBoundaries(hours: WeeklyWindow, span: Span): readonly number[] {
  return hourRanges(hours, span).flatMap(({ from, until }) => [from, until]);
}

/** Each midnight of a span at which a day of a calendar begins, or the day after it. */
export function calendarBoundaries(calendar: Calendar, span: Span): readonly number[] {
  const last = span.from + span.days * dayMs;
  return calendar.days
    .flatMap(({ from, until }) => [toTimestamp(from, 0, calendar.zone), toTimestamp(until, 24 * 60, calendar.zone)])
    .filter((moment) => moment >= span.from && moment <= last);
}

/** Each day of a span by the zone's own calendar, with the one before and the one after. */
export function localDates(zone: string, { from, days }: Span): readonly string[] {
  const dates = Array.from({ length: days + 2 }, (_, index) => localTime(from + (index - 1) * dayMs, zone).date);
  return [...new Set(dates)];
}

/** The first moment at which the zone's clocks show that date and time. If they skip it, the moment after the jump. */
export function toTimestamp(date: string, minute: number, zone: string): number {
  return firstMomentAt(Date.parse(`${date}T00:00:00Z`) + minute * minuteMs, zone);
}
