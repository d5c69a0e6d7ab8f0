// Formats ages and measured times for tables and reports.

import { counted } from "../text/plural.ts";
import { dayMs, formatDuration, hourMs, minuteMs } from "./duration.ts";

/** Three significant digits below a minute: `0.25 ms`, `1.23 s`. From there on, as `formatDuration`. */
export function formatDurationWithFractions(ms: number): string {
  const digits = (value: number): string => String(Number(value.toPrecision(3)));
  if (ms < 1_000) return `${digits(ms)} ms`;
  return ms < minuteMs ? `${digits(ms / 1_000)} s` : formatDuration(ms);
}

/** In words, rounded to the nearest: `90 seconds`, `5 minutes`, `72 hours`. */
export function formatSecondsToHours(ms: number): string {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return counted(seconds, "second");
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`;
}

/** In words, rounded down: `0 minutes`, `90 minutes`, `5 hours`, `3 days`. */
export function formatMinutesToDays(ms: number): string {
  const minutes = Math.max(0, Math.floor(ms / minuteMs));
  if (minutes < 120) return counted(minutes, "minute");
  return minutes < 48 * 60 ? counted(Math.floor(minutes / 60), "hour") : counted(Math.floor(minutes / 1_440), "day");
}

/** Whole days, else hours rounded up: `30d`, `36h`. */
export function formatWholeDaysOrHours(ms: number): string {
  return ms % dayMs === 0 ? `${ms / dayMs}d` : `${Math.ceil(ms / hourMs)}h`;
}

/**
 * Formats an age as kubectl does: `45s`, `5m12s`, `3h20m`, `2y10d`. An age below -1 s, from clock skew, is `<invalid>`.
 * Source: apimachinery pkg/util/duration HumanDuration.
 */
export function formatKubectlAge(ms: number): string {
  const seconds = Math.trunc(ms / 1_000);
  if (seconds < -1) return "<invalid>";
  if (seconds < 0) return "0s";
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.trunc(seconds / 60);
  if (minutes < 10) return formatTwoUnits(minutes, "m", seconds % 60, "s");
  if (minutes < 180) return `${minutes}m`;
  const hours = Math.trunc(minutes / 60);
  if (hours < 8) return formatTwoUnits(hours, "h", minutes % 60, "m");
  if (hours < 48) return `${hours}h`;
  const days = Math.trunc(hours / 24);
  if (hours < 24 * 8) return formatTwoUnits(days, "d", hours % 24, "h");
  if (days < 365 * 2) return `${days}d`;
  const years = Math.trunc(days / 365);
  return years < 8 ? formatTwoUnits(years, "y", days % 365, "d") : `${years}y`;
}

function formatTwoUnits(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large}${largeUnit}` : `${large}${largeUnit}${small}${smallUnit}`;
}
