// Parses a time that a person typed, with an offset or in a time zone, into a timestamp or a refusal.

import { type Refusal, refuseValue } from "../refusal.ts";
import { dayMs } from "./duration.ts";
import { exactMomentAt, isZone, momentText } from "./zone.ts";

const pattern =
  /^(?:(\d{4})-(\d{2})-(\d{2})[T ])?(\d{2}):(\d{2})(?::(\d{2}))?(?:(Z|[+-]\d{2}:\d{2})|[ @]?([A-Za-z]+(?:[/_+-][A-Za-z0-9_+-]+)*))?$/;

/**
 * Accepts `2026-12-23T18:00+01:00`, and `2026-12-23T18:00` or `18:00` in the given zone. A zone may also follow (`18:00
 * Europe/Berlin`). A time without a day means the next one after `now`. A time that daylight saving skips is refused,
 * and a repeated time means the first.
 */
export function readMoment(text: string, here: { readonly now: number; readonly zone: string }): number | Refusal {
  const match = pattern.exec(text.trim());
  if (match === null) return refuseMoment(text);
  const [, year, month, day, hours = "", minutes = "", seconds = "00", offset, typedZone] = match;
  const clock = `${hours}:${minutes}:${seconds}`;
  if (offset !== undefined) {
    if (year === undefined) return refuseMoment(text);
    const moment = Date.parse(`${year}-${month}-${day}T${clock}${offset}`);
    return isDay(`${year}-${month}-${day}`) && !Number.isNaN(moment) ? moment : noSuchMoment(text);
  }
  const zone = typedZone ?? here.zone;
  if (!isZone(zone)) return refuseValue(zone, `Unknown time zone “${zone}”.`, "Write it like Europe/Berlin or UTC.");
  if (year !== undefined) return timestampAt(zone, `${year}-${month}-${day}`, clock) ?? noSuchMoment(text);
  const today = momentText(here.now, zone).slice(0, 10);
  const first = timestampAt(zone, today, clock);
  if (first !== null && first > here.now) return first;
  const tomorrow = new Date(Date.parse(`${today}T00:00:00Z`) + dayMs).toISOString().slice(0, 10);
  return timestampAt(zone, tomorrow, clock) ?? noSuchMoment(text);
}

function refuseMoment(text: string): Refusal {
  return refuseValue(
    text,
    `“${text}” is not a time.`,
    "Write it like 18:00, 2026-12-23T18:00 or “18:00 Europe/Berlin”.",
  );
}

function noSuchMoment(text: string): Refusal {
  return refuseValue(text, `“${text}” does not exist.`, "Check the date, and whether the clocks change then.");
}

function isDay(day: string): boolean {
  const parsed = new Date(`${day}T00:00:00Z`);
  return !Number.isNaN(parsed.getTime()) && parsed.toISOString().startsWith(day);
}

/** Returns the first timestamp with this local date and time, or null. */
function timestampAt(zone: string, day: string, clock: string): number | null {
  const wall = new Date(`${day}T${clock}Z`);
  // Date reads 24:00 and 30 February as a later day. A year below 1000 is a slip.
  const isValid = wall.getUTCFullYear() >= 1_000 && wall.toISOString().startsWith(day);
  return isValid ? exactMomentAt(wall.getTime(), zone) : null;
}
