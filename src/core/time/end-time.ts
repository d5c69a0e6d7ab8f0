// Finds the moment to come at which something ends: `tomorrow 9am`, `Friday`, `jan 4`, `the end of the week`.

import { isRefusal, type Refusal, refuseValue } from "../refusal.ts";
import { type NamedTime, parseNamedTime } from "./named-time.ts";
import { findCycle, latestOccurrence, nextOccurrences } from "./occurrences.ts";

interface Here {
  readonly now: number;
  readonly zone: string;
}

const askForDate = "Write the date and the time, like 2026-11-24T08:00.";

/** Needs no clock. Returns null if the text is no date and no time, and refuses one that names no single moment. */
export function parseEndTime(text: string): NamedTime | Refusal | null {
  const spelled = text.replace(/^(?:eod|(?:the )?end of (?:the )?day)$/i, "end of today");
  const time = parseNamedTime(spelled);
  if (time === null && parseNamedTime(text.replace(/^((?:(?:the )?end of )?)next /i, "$1")) !== null)
    return refuseValue(text, `“${text}” is ambiguous: it can be the coming one or the one after.`, askForDate);
  if (time === null || isRefusal(time) || time.hours === null) return time;
  const { days, hours, edge } = time;
  if (hours.from !== hours.until && edge === null)
    return refuseValue(text, `“${text}” has no exact time of day.`, "Add one, like 9am or 18:00.");
  if (days !== null && hours.until === 0 && /midnight/i.test(text))
    return refuseValue(text, `“${text}” is ambiguous: it can be the start or the end of that day.`, askForDate);
  return time;
}

/** A day without a time means its start, and “the end of” it the start of the next. Returns null as `parseEndTime` does. */
export function readEndTime(text: string, { now, zone }: Here): number | Refusal | null {
  const time = parseEndTime(text);
  if (time === null || isRefusal(time)) return time;
  const reference = { ms: now, zone };
  const past = refuseValue(text, `“${text}” is in the past.`, "Give a later time.");
  if (time.days !== null && "isLast" in time.days && time.days.isLast) return past;
  const occurrences = nextOccurrences(time, reference);
  const spans = occurrences.flatMap((span) => (isRefusal(span) ? [] : [span]));
  const next = spans.find(({ fromMs }) => fromMs > now);
  const coming = occurrences[findComingDate(time, reference)];
  if (coming === undefined) return refuseValue(text, `“${text}” does not exist.`, "Check the date.");
  if (isRefusal(coming)) return coming;
  if (next === undefined) return occurrences.find(isRefusal) ?? past;
  if (spans.some(({ fromMs, untilMs }) => fromMs <= now && now < untilMs))
    return refuseValue(text, `“${text}” is ambiguous: it has begun, and it comes again.`, askForDate);
  // On 30 December, “20 December” is a slip, and does not mean next year.
  const latest = findCycle(time) === "year" ? latestOccurrence(time, reference) : null;
  return latest !== null && !isRefusal(latest) && now - latest.fromMs < next.fromMs - now ? past : next.fromMs;
}

/** Returns which of the next occurrences a wrong weekday or a skipped time of day is checked against. */
function findComingDate(time: NamedTime, reference: { readonly ms: number; readonly zone: string }): number {
  if (time.days?.kind !== "date") return 0;
  const { weekday: _, ...days } = time.days;
  const dates = nextOccurrences({ ...time, days, hours: null, edge: null }, reference);
  return Math.max(
    0,
    dates.findIndex((span) => !isRefusal(span) && span.untilMs > reference.ms),
  );
}
