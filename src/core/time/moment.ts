// Parses a time that a person typed, with an offset or in a time zone, into a timestamp or a refusal.
import { type Refusal, refuse } from "../refusal.ts";
import { dayMs } from "./duration.ts";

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
  const format = zoneFormatter(zone);
  if (format === null)
    return refuse("bad-argument", `Unknown time zone “${zone}”.`, "Write it like Europe/Berlin or UTC.");
  if (year !== undefined) return timestampAt(format, `${year}-${month}-${day}`, clock) ?? noSuchMoment(text);
  const today = localText(format, here.now).slice(0, 10);
  const first = timestampAt(format, today, clock);
  if (first !== null && first > here.now) return first;
  const tomorrow = new Date(Date.parse(`${today}T00:00:00Z`) + dayMs).toISOString().slice(0, 10);
  return timestampAt(format, tomorrow, clock) ?? noSuchMoment(text);
}

function refuseMoment(text: string): Refusal {
  return refuse(
    "bad-argument",
    `“${text}” is not a time.`,
    "Write it like 18:00, 2026-12-23T18:00 or “18:00 Europe/Berlin”.",
  );
}

function noSuchMoment(text: string): Refusal {
  return refuse("bad-argument", `“${text}” does not exist.`, "Check the date, and whether the clocks change then.");
}

function isDay(day: string): boolean {
  const parsed = new Date(`${day}T00:00:00Z`);
  return !Number.isNaN(parsed.getTime()) && parsed.toISOString().startsWith(day);
}

function zoneFormatter(zone: string): Intl.DateTimeFormat | null {
  try {
    return new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "medium" });
  } catch {
    return null;
  }
}

/** Formats the local time in the formatter's zone: `2026-12-23 18:00:00`. */
function localText(format: Intl.DateTimeFormat, ms: number): string {
  return format.format(ms);
}

/** Returns the first timestamp with this local date and time, or null. */
function timestampAt(format: Intl.DateTimeFormat, day: string, clock: string): number | null {
  if (!isDay(day)) return null;
  const asUtc = Date.parse(`${day}T${clock}Z`);
  if (Number.isNaN(asUtc)) return null;
  const expected = `${day} ${clock}`;
  const offsets = [asUtc - dayMs, asUtc + dayMs].map(
    (ms) => Date.parse(`${localText(format, ms).replace(" ", "T")}Z`) - Math.floor(ms / 1_000) * 1_000,
  );
  const moments = offsets.map((offset) => asUtc - offset).filter((ms) => localText(format, ms) === expected);
  return moments.length === 0 ? null : Math.min(...moments);
}
