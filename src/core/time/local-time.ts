// Finds the timestamp of a local date and time, which daylight saving may skip or repeat.

import { dayMs, minuteMs } from "./duration.ts";
import { type LocalDate, toWallTime, wallTimeAt } from "./zone.ts";

/**
 * Returns the timestamp of a local time, in ms: the first if it occurs twice, and null if the clocks skip it. Throws
 * RangeError for an unknown zone.
 */
export function localToTimestamp(date: LocalDate, minute: number, zone: string): number | null {
  return resolveWallTime(toWallTime(date, minute), zone).shown;
}

/** Like `localToTimestamp`, for a day given as its UTC midnight. A skipped time becomes the one an hour later. */
export function timestampOnDay(zone: string, dayUtc: number, minute: number): number {
  const { shown, latest } = resolveWallTime(dayUtc + minute * minuteMs, zone);
  return shown ?? latest;
}

/** Tries the offsets before and after any nearby clock change. */
function resolveWallTime(wall: number, zone: string): { readonly shown: number | null; readonly latest: number } {
  const moments = [wall - dayMs, wall + dayMs].map((near) => wall - (wallTimeAt(near, zone) - near));
  const matching = moments.filter((moment) => wallTimeAt(moment, zone) === wall);
  return { shown: matching.length === 0 ? null : Math.min(...matching), latest: Math.max(...moments) };
}
