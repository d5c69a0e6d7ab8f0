// Computes when a scheduled report is due, weekly or monthly, in its time zone.
import type { ReportConfig } from "../../../core/config/config.ts";
import { noRequest } from "../../../core/ids.ts";
import type { Job } from "../../../core/ports/store.ts";
import { dayMs, minuteMs } from "../../../core/time/duration.ts";
import { firstMomentAt, toZonedTime } from "../../../core/time/zone.ts";

type Times = Pick<ReportConfig, "days" | "dayOfMonth" | "atMinute" | "timeZone">;

/**
 * Returns the latest time up to now, and the first one after it. A local time that daylight saving skips moves to the
 * end of the gap. A repeated time means the first.
 */
export function lastAndNextDue(
  { days, dayOfMonth, atMinute, timeZone }: Times,
  now: number,
): { last: number; next: number } {
  const { year, month, day } = toZonedTime(now, timeZone);
  const today = Date.UTC(year, month - 1, day);
  // Day 0 is the last day of the month before.
  const inMonth = (index: number) => Math.min(Date.UTC(year, index, dayOfMonth), Date.UTC(year, index + 1, 0));
  const midnights =
    dayOfMonth !== undefined
      ? [month - 2, month - 1, month].map(inMonth)
      : Array.from({ length: 19 }, (_, index) => today + (index - 9) * dayMs).filter((midnight) =>
          days.includes(new Date(midnight).getUTCDay() || 7),
        );
  const times = midnights.map((midnight) => firstMomentAt(midnight + atMinute * minuteMs, timeZone));
  return {
    last: Math.max(...times.filter((time) => time <= now)),
    next: Math.min(...times.filter((time) => time > now)),
  };
}

/** The id includes the times. Changing them makes a new job, and what the old one missed is dropped. */
export function reportJob(report: ReportConfig, now: number): Job {
  const { name, days, dayOfMonth, atMinute, timeZone } = report;
  const id = `report:${name}:${dayOfMonth === undefined ? days.join() : `day-${dayOfMonth}`}@${atMinute}@${timeZone}`;
  return { id, kind: "report", request: noRequest, dueAt: lastAndNextDue(report, now).next };
}
