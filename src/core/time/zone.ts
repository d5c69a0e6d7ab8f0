// Converts between timestamps and local time in IANA time zones, across daylight saving changes.
// A wall time is what the zone's clocks show, in ms, as if it were UTC. An unknown zone throws RangeError.
import { lruCache } from "../lru-cache.ts";
import { minuteMs } from "./duration.ts";

export interface LocalDate {
  readonly year: number;
  /** January is 1. */
  readonly month: number;
  readonly day: number;
}

const zoneIds = lruCache<string, string>(1_000);

/** Node also knows names that Temporal refuses, such as PST. */
function zoneId(zone: string): string {
  if (zone === "UTC") return zone;
  const id = zoneIds.get(zone) ?? new Intl.DateTimeFormat("en-US", { timeZone: zone }).resolvedOptions().timeZone;
  zoneIds.set(zone, id);
  return id;
}

/** Whether this version of Node knows the IANA zone. */
export function isZone(zone: string): boolean {
  try {
    zoneId(zone);
    return true;
  } catch {
    return false;
  }
}

/** UTC needs no conversion. An invalid time still goes to Temporal, which throws. */
const isPlainUtc = (ms: number, zone: string): boolean =>
  zoneId(zone) === "UTC" && !Number.isNaN(new Date(ms).getTime());

const inZone = (ms: number, zone: string): Temporal.ZonedDateTime =>
  new Temporal.ZonedDateTime(BigInt(Math.floor(ms)) * 1_000_000n, zoneId(zone));

const offsetMs = (ms: number, zone: string): number =>
  isPlainUtc(ms, zone) ? 0 : inZone(ms, zone).offsetNanoseconds / 1_000_000;

const wholeMinute = (ms: number): number => Math.floor(ms / minuteMs) * minuteMs;

/** Returns the zone's wall time at that moment, to the minute. */
export const wallTimeAt = (ms: number, zone: string): number => wholeMinute(ms + offsetMs(ms, zone));

/** The zone's date and minutes since its midnight. */
export function toZonedTime(ms: number, zone: string): LocalDate & { readonly minute: number } {
  const wall = new Date(wallTimeAt(ms, zone));
  const minute = wall.getUTCHours() * 60 + wall.getUTCMinutes();
  return { year: wall.getUTCFullYear(), month: wall.getUTCMonth() + 1, day: wall.getUTCDate(), minute };
}

/** Formats the zone's local time, such as `2026-12-24 00:00`. */
export function momentText(ms: number, zone: string): string {
  return new Date(wallTimeAt(ms, zone)).toISOString().slice(0, 16).replace("T", " ");
}

type Disambiguation = "earlier" | "later" | "compatible";

function resolve(wall: number, zone: string, disambiguation: Disambiguation): number {
  if (isPlainUtc(wall, zone)) return wall;
  return inZone(wall, "UTC").toPlainDateTime().toZonedDateTime(zoneId(zone), { disambiguation }).epochMilliseconds;
}

/** Every policy decision asks about the same few hours. */
const moments = lruCache<string, { readonly ms: number | null }>(5_000);

/** The moment at which the zone's clocks show this time, or null if they skip it. `which` chooses if they repeat it. */
export function exactMomentAt(wall: number, zone: string, which: "earlier" | "later" = "earlier"): number | null {
  const key = `${zone} ${wall} ${which}`;
  const cached = moments.get(key);
  if (cached !== undefined) return cached.ms;
  const nearest = resolve(wall, zone, which);
  const ms = Math.abs(nearest + offsetMs(nearest, zone) - wall) < 1 ? nearest : null;
  moments.set(key, { ms });
  return ms;
}

/** The moment at which the clocks jump over a time that they skip. */
function skippedAt(wall: number, zone: string): number {
  const change = inZone(resolve(wall, zone, "earlier"), zone).getTimeZoneTransition("next");
  if (change === null) throw new RangeError(`${zone} skips a time without a clock change`);
  return change.epochMilliseconds;
}

/** The first moment at which the zone's clocks show this time or a later one. */
export const firstMomentAt = (wall: number, zone: string): number => exactMomentAt(wall, zone) ?? skippedAt(wall, zone);

/**
 * The moment after which the zone's clocks never show an earlier time. For a repeated time, the end of its second
 * occurrence.
 */
export function lastMomentAt(wall: number, zone: string): number {
  const justBefore = exactMomentAt(wall - 1, zone, "later");
  return justBefore === null ? skippedAt(wall - 1, zone) : justBefore + 1;
}

/** Returns the timestamp of a local time: the first if it occurs twice, and null if the clocks skip it. */
export function localToTimestamp({ year, month, day }: LocalDate, minute: number, zone: string): number | null {
  return exactMomentAt(Date.UTC(year, month - 1, day, 0, minute), zone);
}

/** Like `localToTimestamp`, for a day given as its UTC midnight. A skipped time becomes the one an hour later. */
export function timestampOnDay(zone: string, dayUtc: number, minute: number): number {
  return resolve(dayUtc + minute * minuteMs, zone, "compatible");
}
