// Finds when a named time was. “Monday” and “21 December” come again and again, so another time decides which is meant.
// Days are counted in wall time, which has no daylight saving. Only the result becomes a timestamp.

import { type Refusal, refuseValue } from "../refusal.ts";
import { dayMs, minuteMs } from "./duration.ts";
import type { NamedDays } from "./named-days.ts";
import type { NamedTime } from "./named-time.ts";
import { weekdayNames } from "./weekdays.ts";
import { firstMomentAt, lastMomentAt, wallTimeAt } from "./zone.ts";

/** Timestamps. `untilMs` is the first moment after it. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly untilMs: number;
}

interface WallSpan {
  readonly from: number;
  readonly until: number;
}

/** A timestamp, and the zone of a time that names none. */
interface Reference {
  readonly ms: number;
  readonly zone: string;
}

/** How often the time comes again, or null if it is only once. */
export function findCycle({ days }: NamedTime): "day" | "week" | "month" | "year" | null {
  if (days === null) return "day";
  if (days.kind === "weekday") return "week";
  if (days.kind === "relative" || days.year !== null) return null;
  return days.month === null ? "month" : "year";
}

/** 29 February can be eight years ago. */
const maxCyclesBack = 8;

/** The last occurrence that had begun at the reference. A time that is only once may be later. */
export function latestOccurrence(time: NamedTime, { ms, zone }: Reference): TimeSpan | Refusal {
  const wall = wallTimeAt(ms, time.zone ?? zone);
  const isLast = time.days !== null && "isLast" in time.days && time.days.isLast;
  for (let shift = 0; shift >= -maxCyclesBack; shift -= 1) {
    const days = findDays(time.days, wall, shift);
    if (days === null) continue;
    const start = time.days === null ? days.from + (time.hours?.from ?? 0) : days.from;
    if (findCycle(time) === null || (isLast ? days.until <= wall : start < wall + minuteMs))
      return toTimeSpan(time, days, zone);
  }
  return refuseValue(time.text, `“${time.text}” does not exist.`, "Check the date.");
}

/** The occurrence in the reference's own cycle, and that in the next one. */
export function nextOccurrences(time: NamedTime, { ms, zone }: Reference): readonly (TimeSpan | Refusal)[] {
  return [0, 1].flatMap((shift) => {
    const days = findDays(time.days, wallTimeAt(ms, time.zone ?? zone), shift);
    return days === null ? [] : [toTimeSpan(time, days, zone)];
  });
}

const isoWeekday = (wall: number): number => new Date(wall).getUTCDay() || 7;

/** `shift` counts cycles from the one that `wall` is in. Returns null if that one lacks the day. */
function findDays(days: NamedDays | null, wall: number, shift: number): WallSpan | null {
  const date = new Date(wall);
  const [year, month, today] = [date.getUTCFullYear(), date.getUTCMonth(), Math.floor(wall / dayMs) * dayMs];
  const ofDays = (from: number, count: number): WallSpan => ({ from, until: from + count * dayMs });
  const ofMonths = (inYear: number, first: number, count: number): WallSpan => ({
    from: Date.UTC(inYear, first),
    until: Date.UTC(inYear, first + count),
  });
  if (days === null) return ofDays(today + shift * dayMs, 1);
  const monday = today - (isoWeekday(wall) - 1) * dayMs;
  switch (days.kind) {
    case "weekday":
      return ofDays(monday + (days.weekday - 1 + 7 * shift) * dayMs, days.days);
    case "months":
      return ofMonths(days.year ?? year + shift, days.month - 1, days.months);
    case "date": {
      const from =
        days.month === null
          ? Date.UTC(year, month + shift, days.day)
          : Date.UTC(days.year ?? year + shift, days.month - 1, days.day);
      return new Date(from).getUTCDate() === days.day ? ofDays(from, 1) : null;
    }
    case "relative": {
      if (days.unit === "day") return ofDays(today + days.offset * dayMs, 1);
      if (days.unit === "week") return ofDays(monday + days.offset * 7 * dayMs, 7);
      const count = { month: 1, quarter: 3, year: 12 }[days.unit];
      return ofMonths(year, month - (month % count) + days.offset * count, count);
    }
    default:
      return days satisfies never;
  }
}

/** A time that daylight saving repeats begins a period at its first occurrence, and ends one at its second. */
function toTimeSpan(time: NamedTime, days: WallSpan, defaultZone: string): TimeSpan | Refusal {
  const { hours, edge, text } = time;
  const zone = time.zone ?? defaultZone;
  const weekday = isoWeekday(days.from);
  if (time.days?.kind === "date" && (time.days.weekday ?? weekday) !== weekday) {
    const message = `“${text}” does not exist: ${new Date(days.from).toISOString().slice(0, 10)} is a ${weekdayNames[weekday - 1]}.`;
    return refuseValue(text, message, "Check the date.");
  }
  const [from, until] = hours === null ? [days.from, days.until] : [days.from + hours.from, days.from + hours.until];
  const fromMs = firstMomentAt(from, zone);
  if (from === until && wallTimeAt(fromMs, zone) !== Math.floor(from / minuteMs) * minuteMs)
    return refuseValue(
      text,
      `“${text}” does not exist in ${zone}: the clocks skip it.`,
      "Give the hour before or after.",
    );
  const untilMs = from === until ? lastMomentAt(until, zone) : firstMomentAt(until, zone);
  return { fromMs: edge === "end" ? untilMs : fromMs, untilMs: edge === "start" ? fromMs : untilMs };
}
