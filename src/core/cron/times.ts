// Computes when a schedule runs, including on the days when the clocks change.
import type { Calendar } from "../policy/policy.ts";
import { dayMs, minuteMs } from "../time/duration.ts";
import type { Timing } from "../time/timing.ts";
import { firstMomentAt, momentText, wallTimeAt } from "../time/zone.ts";
import { compileCron, type NextWall } from "./wall-clock.ts";

/**
 * Returns the next start strictly after the given time, or null if there is none. Times that daylight saving skips run
 * once, when the gap ends. A repeated time runs the first time. With `*` as its hour, a schedule runs whenever the
 * clock shows its minute.
 */
export function nextTime({ cron, zone }: Timing, afterMs: number): number | null {
  const next = compileCron(cron);
  const isEveryHour = ["*", "*/1"].includes(cron.split(" ")[1] ?? "");
  for (let wall = next(wallTimeAt(afterMs, zone)); wall !== null; wall = next(wall)) {
    const moment = firstMomentAt(wall, zone);
    if (moment <= afterMs) continue;
    if (!isEveryHour) return moment;
    if (wallTimeAt(moment, zone) === wall) return Math.min(moment, findRepeatedTime(next, zone, afterMs) ?? moment);
  }
  return null;
}

/** Finds the second occurrence of a time, after the clocks have gone back. */
function findRepeatedTime(next: NextWall, zone: string, afterMs: number): number | null {
  const tomorrow = Math.floor(afterMs / minuteMs) * minuteMs + dayMs;
  const offset = wallTimeAt(tomorrow, zone) - tomorrow;
  const wall = next(afterMs + offset);
  return wall !== null && wallTimeAt(wall - offset, zone) === wall ? wall - offset : null;
}

/** Uses the calendar's own time zone. */
export function isCalendarDay({ zone, days }: Calendar, ms: number): boolean {
  const day = momentText(ms, zone).slice(0, 10);
  return days.some(({ from, until }) => from <= day && day <= until);
}
