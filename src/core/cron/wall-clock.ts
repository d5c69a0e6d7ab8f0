// Evaluates cron on wall-clock time, without daylight saving. A `wall` is a local time as if it were UTC, in ms.
import { Cron } from "croner";
import { dayMs, minuteMs } from "../time/duration.ts";

/** Returns the next wall time strictly after the given one, or null if there is none. */
export type NextWall = (wall: number) => number | null;

/** Throws for a wrong cron. Croner gets no zone: with one it drops or repeats times on the days when clocks change. */
export function compileCron(cron: string): NextWall {
  const pattern = new Cron(cron, { utcOffset: 0 });
  return (wall) => pattern.nextRun(new Date(wall))?.getTime() ?? null;
}

/** Returns the next wall time, strictly after `wall`, that is `minute` minutes past midnight on one of `days`. */
export function minuteAfter(wall: number, minute: number, days: readonly number[] = []): number {
  let next = Math.floor(wall / dayMs) * dayMs + minute * minuteMs;
  while (next <= wall || (days.length > 0 && !days.includes(weekdayOf(next)))) next += dayMs;
  return next;
}

/** Monday is 0. */
export const weekdayOf = (wall: number): number => (new Date(wall).getUTCDay() + 6) % 7;

/** Formats the time of day, such as `01:30`. */
export const clockText = (wall: number): string => new Date(wall).toISOString().slice(11, 16);
