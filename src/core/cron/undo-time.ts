// Computes when a schedule undoes a run, including on the days when the clocks change.

import type { Timing } from "../time/timing.ts";
import { firstMomentAt, wallTimeAt } from "../time/zone.ts";
import { compileCron, minuteAfter } from "./wall-clock.ts";

/**
 * Returns when to undo the run that `nextTime` scheduled for `startedMs`, or null if it stays. Returns `startedMs`
 * itself if daylight saving skips all the time between the two.
 */
export function undoTime({ cron, zone, backAtMinute, backOnDays }: Timing, startedMs: number): number | null {
  if (backAtMinute === null) return null;
  const started = wallTimeAt(startedMs, zone);
  // A start at the end of a daylight saving gap may have been scheduled for a time inside the gap.
  const planned = Math.min(started, compileCron(cron)(wallTimeAt(startedMs - 1, zone)) ?? started);
  return Math.max(startedMs, firstMomentAt(minuteAfter(planned, backAtMinute, backOnDays), zone));
}
