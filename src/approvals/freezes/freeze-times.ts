// Computes when a freeze window next begins and ends. For display only, never for deciding.
import type { Freeze } from "../../core/policy/policy.ts";
import { calendarWindows, type TimeWindow } from "./calendar-windows.ts";
import { hoursStatusAt, isInForce } from "./freeze.ts";

export interface FreezeWindowTimes {
  readonly inForce: boolean;
  /** null while it is in force, and when it never begins again. */
  readonly begins: number | null;
  readonly ends: number | null;
}

/** How many upcoming windows of a calendar are shown. */
const maxWindowsShown = 4;

/** The next windows of a calendar freeze, including the current one. Empty for other kinds of freeze. */
export function upcomingWindows(window: Freeze["window"], now: number): readonly TimeWindow[] {
  return window.kind === "calendars" ? calendarWindows(window.calendars, now).slice(0, maxWindowsShown) : [];
}

/** The time zone to show its times in; null if it has none, or its calendars have several. */
export function windowZone(window: Freeze["window"]): string | null {
  if (window.kind === "between") return null;
  if (window.kind === "weekly") return window.zone;
  const zones = new Set(window.calendars.map(({ zone }) => zone));
  return zones.size === 1 ? ([...zones][0] ?? null) : null;
}

export function freezeTimesOf(window: Freeze["window"], now: number): FreezeWindowTimes {
  const inForce = isInForce(window, now);
  if (window.kind === "between") {
    if (now >= window.until) return { inForce, begins: null, ends: null };
    return { inForce, begins: inForce ? null : window.from, ends: window.until };
  }
  if (window.kind === "calendars") {
    const [next] = calendarWindows(window.calendars, now);
    return { inForce, begins: inForce ? null : (next?.from ?? null), ends: next?.until ?? null };
  }
  const next = hoursStatusAt(window, now);
  if (inForce) return { inForce, begins: null, ends: next.at };
  return { inForce, begins: next.at, ends: next.at === null ? null : hoursStatusAt(window, next.at).at };
}
