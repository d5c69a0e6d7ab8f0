// Converts between timestamps and local time in IANA time zones, across daylight saving changes.
import { BoundedMap } from "../bounded-map.ts";
import { dayMs, minuteMs } from "./duration.ts";

const formatters = new Map<string, Intl.DateTimeFormat>();

export interface LocalDate {
  readonly year: number;
  /** January is 1. */
  readonly month: number;
  readonly day: number;
}

/** Whether this version of Node knows the IANA zone. */
export function isZone(zone: string): boolean {
  try {
    zoneFormatter(zone);
    return true;
  } catch {
    return false;
  }
}

/** The zone's date and minutes since its midnight. Throws RangeError for a zone that does not exist. */
export function toZonedTime(ms: number, zone: string): LocalDate & { readonly minute: number } {
  const parts = new Map(
    zoneFormatter(zone)
      .formatToParts(ms)
      .map((part) => [part.type, Number(part.value)]),
  );
  const part = (name: Intl.DateTimeFormatPartTypes) => parts.get(name) ?? 0;
  return { year: part("year"), month: part("month"), day: part("day"), minute: part("hour") * 60 + part("minute") };
}

/** The first moment at which the zone's clocks show this time or a later one; `wall` is the time as if it were UTC. */
export function firstMomentAt(wall: number, zone: string): number {
  const { before, after, at } = changeNear(wall, zone);
  return wall - before < at ? wall - before : Math.max(at, wall - after);
}

/**
 * The moment after which the zone's clocks never show an earlier time. For a repeated time, the end of its second
 * occurrence.
 */
export function lastMomentAt(wall: number, zone: string): number {
  const { before, after, at } = changeNear(wall, zone);
  return wall - after > at ? wall - after : Math.min(at, wall - before);
}

interface ClockChange {
  /** Local time minus UTC, in ms. */
  readonly before: number;
  readonly after: number;
  readonly at: number;
}

/** Caches one lookup per day, because every policy decision checks hours. */
const changes = new BoundedMap<string, ClockChange>(20_000, "clear");

/** Returns the clock change near that day. Without one, both offsets are the same. */
function changeNear(wall: number, zone: string): ClockChange {
  const day = Math.floor(wall / dayMs) * dayMs;
  const key = `${zone} ${day}`;
  const cached = changes.get(key);
  if (cached !== undefined) return cached;
  const found = findChange(zone, day - 2 * dayMs, day + 3 * dayMs);
  changes.set(key, found);
  return found;
}

function findChange(zone: string, from: number, until: number): ClockChange {
  const offset = (ms: number): number => wallTimeAt(ms, zone) - ms;
  const [before, after] = [offset(from), offset(until)];
  let [unchanged, changed] = [from, until];
  while (before !== after && changed - unchanged > minuteMs) {
    const middle = unchanged + Math.floor((changed - unchanged) / 2 / minuteMs) * minuteMs;
    if (offset(middle) === before) unchanged = middle;
    else changed = middle;
  }
  return { before, after, at: changed };
}

/** Formats the zone's local time, such as `2026-12-24 00:00`. */
export function momentText(ms: number, zone: string): string {
  return new Date(wallTimeAt(ms, zone)).toISOString().slice(0, 16).replace("T", " ");
}

export const toWallTime = ({ year, month, day }: LocalDate, minute: number): number =>
  Date.UTC(year, month - 1, day) + minute * minuteMs;

/** Returns the zone's wall time at that moment, to the minute, as if it were UTC. */
export function wallTimeAt(ms: number, zone: string): number {
  const shown = toZonedTime(Math.floor(ms / minuteMs) * minuteMs, zone);
  return toWallTime(shown, shown.minute);
}

function zoneFormatter(zone: string): Intl.DateTimeFormat {
  const cached = formatters.get(zone);
  if (cached !== undefined) return cached;
  const clock = new Intl.DateTimeFormat("en-US", {
    timeZone: zone,
    hourCycle: "h23",
    year: "numeric",
    month: "numeric",
    day: "numeric",
    hour: "numeric",
    minute: "numeric",
  });
  formatters.set(zone, clock);
  return clock;
}
