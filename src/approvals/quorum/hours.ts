// Checks and formats the hours in which approvals are accepted. The hours of all matching rules must hold.
import type { ApproverHours, WeeklyWindow } from "../../core/policy/policy.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { hoursStatusAt, isWithin } from "../freezes/freeze.ts";

const dayMinutes = 24 * 60;
/** How far ahead to search. Windows of different zones and days that ever overlap do so within this time. */
const horizonMs = 15 * dayMinutes * minuteMs;

/** Whether approvals are accepted at this moment. Without hours, they always are. */
export function isOpenAt(hours: readonly ApproverHours[], at: number): boolean {
  return hours.every((windows) => isOpenIn(windows, at));
}

/** The first moment from `now` on at which approvals are accepted; null if the hours never overlap. */
export function nextOpening(hours: readonly ApproverHours[], now: number): number | null {
  let at = now;
  while (at <= now + horizonMs) {
    const closed = hours.filter((windows) => !isOpenIn(windows, at));
    if (closed.length === 0) return at;
    const openings = closed.map((windows) => findNextOpening(windows, at));
    if (openings.includes(null)) return null;
    at = Math.max(...openings.map(Number));
  }
  return null;
}

/** "Mon–Fri 08:00–18:00 Europe/Berlin or Sat 10:00–12:00 Europe/Berlin" */
export function formatApproverHours(hours: readonly ApproverHours[]): string {
  return hours.map((windows) => windows.map(formatWindow).join(" or ")).join(", and ");
}

function isOpenIn(windows: ApproverHours, at: number): boolean {
  return windows.some((window) => isWithin(window, at));
}

function findNextOpening(windows: ApproverHours, now: number): number | null {
  const openings = windows.flatMap((window) => hoursStatusAt(window, now).at ?? []);
  return openings.length === 0 ? null : Math.min(...openings);
}

const dayNames = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

function formatWindow({ zone, days, fromMinute, untilMinute }: WeeklyWindow): string {
  return `${formatDays([...new Set(days)].sort())} ${formatTimeOfDay(fromMinute)}–${formatTimeOfDay(untilMinute)} ${zone}`;
}

/** Three or more consecutive days are shown as a range. */
function formatDays(days: readonly number[]): string {
  const [first = 1] = days;
  const last = days.at(-1) ?? first;
  if (days.length > 2 && last - first === days.length - 1) return `${dayNames[first - 1]}–${dayNames[last - 1]}`;
  return days.map((day) => dayNames[day - 1]).join(", ");
}

export function formatTimeOfDay(minutes: number): string {
  return `${String(Math.floor(minutes / 60)).padStart(2, "0")}:${String(minutes % 60).padStart(2, "0")}`;
}
