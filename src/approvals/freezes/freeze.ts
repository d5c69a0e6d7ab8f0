// Checks whether a freeze window, weekly hours or a calendar is in force, and when that changes.
// Evaluated when a change is requested and again when it is executed.
import type { Calendar, Freeze, WeeklyWindow } from "../../core/policy/policy.ts";
import { dayMs, minuteMs } from "../../core/time/duration.ts";
import { firstMomentAt, lastMomentAt, toZonedTime } from "../../core/time/zone.ts";

/** The start is inclusive and the end exclusive. */
export function isInForce(window: Freeze["window"], now: number): boolean {
  switch (window.kind) {
    case "between":
      return now >= window.from && now < window.until;
    case "weekly":
      return isWithin(window, now);
    case "calendars":
      return window.calendars.some((calendar) => isOnCalendar(calendar, now));
    default:
      return window satisfies never;
  }
}

/** Whether a moment is within weekly hours, and when that changes next; null: never. */
export interface HoursStatus {
  readonly isWithin: boolean;
  readonly at: number | null;
}

/** Over two weeks, because hours that a daylight saving change skips next occur a week later. */
const daysAhead = 15;

export function hoursStatusAt(hours: WeeklyWindow, now: number): HoursStatus {
  const next = hourRanges(hours, { from: now, days: daysAhead }).find(({ until }) => until > now);
  if (next === undefined) return { isWithin: false, at: null };
  if (next.from > now) return { isWithin: false, at: next.from };
  // Hours that cover a whole week never end.
  return { isWithin: true, at: next.until > now + 8 * dayMs ? null : next.until };
}

export function isWithin(hours: WeeklyWindow, now: number): boolean {
  return hourRanges(hours, { from: now, days: 0 }).some(({ from, until }) => from <= now && now < until);
}

export interface TimeRange {
  readonly from: number;
  readonly until: number;
}

/**
 * Turns weekly hours into sorted time ranges: all that begin or end within `days`, merged where they touch. Each lasts
 * from the first to the last moment at which the clocks show a time within it, so a night in which the clocks go back
 * has no gap. Hours that end before they begin go past midnight.
 */
export function hourRanges(
  hours: WeeklyWindow,
  input: { readonly from: number; readonly days: number },
): readonly TimeRange[] {
  const { zone, fromMinute, untilMinute } = hours;
  const { date } = localTime(input.from, zone);
  const spans: TimeRange[] = [];
  for (let day = -1; day <= input.days + 1; day += 1) {
    const midnight = Date.parse(`${date}T00:00:00Z`) + day * dayMs;
    if (!hours.days.includes(new Date(midnight).getUTCDay() || 7)) continue;
    const end = midnight + (fromMinute < untilMinute ? 0 : dayMs);
    const from = firstMomentAt(midnight + fromMinute * minuteMs, zone);
    const until = lastMomentAt(end + untilMinute * minuteMs, zone);
    const last = spans.at(-1);
    if (from >= until) continue;
    if (last === undefined || last.until < from) spans.push({ from, until });
    else spans.splice(-1, 1, { from: last.from, until: Math.max(last.until, until) });
  }
  return spans;
}

/** ISO dates sort correctly as strings. */
export function isOnCalendar({ zone, days }: Calendar, now: number): boolean {
  const { date } = localTime(now, zone);
  return days.some(({ from, until }) => from <= date && date <= until);
}

export interface LocalTime {
  /** `2026-12-24` */
  readonly date: string;
  /** ISO weekday: Monday is 1. */
  readonly day: number;
  /** Wall-clock minutes since local midnight. */
  readonly minute: number;
}

/** Throws RangeError for a zone that does not exist. */
export function localTime(now: number, zone: string): LocalTime {
  const { year, month, day, minute } = toZonedTime(now, zone);
  const midnight = new Date(Date.UTC(year, month - 1, day));
  return { date: midnight.toISOString().slice(0, 10), day: midnight.getUTCDay() || 7, minute };
}
