// Parses the name of a day or of several days: `2026-12-21`, `21 dec`, `monday`, `last week`, `november`, `q3`.

import { type Refusal, refuse, refuseValue } from "../refusal.ts";
import { weekdayNames } from "./weekdays.ts";

type CalendarUnit = "day" | "week" | "month" | "quarter" | "year";

export type NamedDays =
  /** “Yesterday” is the day with the offset -1. */
  | { readonly kind: "relative"; readonly unit: CalendarUnit; readonly offset: number }
  /** Monday is 1. With `isLast`, as in “last Monday”, they must be over. */
  | { readonly kind: "weekday"; readonly weekday: number; readonly days: number; readonly isLast: boolean }
  | {
      readonly kind: "months";
      readonly year: Year;
      readonly month: number;
      readonly months: number;
      readonly isLast: boolean;
    }
  /** “The 21st” has no month. `weekday` is the one that was typed with the date. */
  | {
      readonly kind: "date";
      readonly year: Year;
      readonly month: number | null;
      readonly day: number;
      readonly weekday?: number;
    };

/** null if none was typed. */
type Year = number | null;

export const monthNames = "January February March April May June July August September October November December".split(
  " ",
);

/** Returns 0 unless the word is a name or its usual abbreviation. */
function findName(names: readonly string[], word = ""): number {
  const short = word.replace(/\.$/, "").replace(/^(?:sept|tues|weds|thurs?)$/, (name) => name.slice(0, 3));
  return names.findIndex((name) => [name, name.slice(0, 3)].some((form) => form.toLowerCase() === short)) + 1;
}

const dayOffsets: ReadonlyMap<string, number> = new Map([
  ["day before yesterday", -2],
  ["yesterday", -1],
  ["today", 0],
  ["tomorrow", 1],
]);

/** `text` is in lower case, without “the” and “of”. Returns null if it names no days, and refuses if it is no real date. */
export function parseNamedDays(text: string): NamedDays | Refusal | null {
  const offset = dayOffsets.get(text);
  if (offset !== undefined) return { kind: "relative", unit: "day", offset };
  const [, which, name = ""] = /^(?:(last|previous|this|current|next) )?(.*)$/.exec(text) ?? [];
  const isLast = which === "last" || which === "previous";
  const unit = (["week", "month", "quarter", "year"] as const).find((known) => known === name);
  if (unit !== undefined && which !== undefined)
    return { kind: "relative", unit, offset: isLast ? -1 : Number(which === "next") };
  if (which === "next") return null;
  const weekday = name === "weekend" ? 6 : findName(weekdayNames, name);
  if (weekday > 0) return { kind: "weekday", weekday, days: name === "weekend" ? 2 : 1, isLast };
  return parseMonths(name, isLast) ?? (which === undefined ? parseDate(text) : null);
}

function parseMonths(text: string, isLast: boolean): NamedDays | Refusal | null {
  const [, isoYear, isoMonth] = /^((?:19|20)\d\d)(?:-(\d\d))?$/.exec(text) ?? [];
  if (isoYear !== undefined) {
    const [year, month] = [Number(isoYear), Number(isoMonth ?? 1)];
    return checkDate(year, month, 1) ?? { kind: "months", year, month, months: isoMonth ? 1 : 12, isLast: false };
  }
  const [, before, name = "", after] = /^(?:(\d{4}) )?([a-z]+\.?|[qh]\d)(?: ((?:19|20)\d\d))?$/.exec(text) ?? [];
  const year = (before ?? after) === undefined ? null : Number(before ?? after);
  const months = /^q[1-4]$/.test(name) ? 3 : /^h[12]$/.test(name) ? 6 : 1;
  const month = months === 1 ? findName(monthNames, name) : (Number(name[1]) - 1) * months + 1;
  return month === 0 ? null : { kind: "months", year, month, months, isLast: isLast && year === null };
}

function parseDate(text: string): NamedDays | Refusal | null {
  const [first, ...others] = text.split(" ");
  const weekday = findName(weekdayNames, first);
  const words = weekday === 0 ? text : others.join(" ");
  const date = parseNumericDate(words) ?? parseSpelledDate(words);
  if (date === null || "kind" in date) return date;
  const { year, month, day } = date;
  return checkDate(year, month, day) ?? { kind: "date", ...date, ...(weekday > 0 && { weekday }) };
}

type DateParts = Pick<Extract<NamedDays, { kind: "date" }>, "year" | "month" | "day">;

function parseSpelledDate(text: string): DateParts | null {
  const [, ordinal] = /^(\d\d?)(?:st|nd|rd|th)$/.exec(text) ?? [];
  if (ordinal !== undefined) return { year: null, month: null, day: Number(ordinal) };
  const dayFirst = text.replace(/^([a-z]+\.?) ?(\d\d?(?:st|nd|rd|th)?)(?= |$)/, "$2 $1");
  const [, day, name, year] = /^(\d\d?)(?:st|nd|rd|th|\.)? ?([a-z]+\.?)(?: ((?:19|20)\d\d))?$/.exec(dayFirst) ?? [];
  const month = findName(monthNames, name);
  return month === 0 ? null : { year: year === undefined ? null : Number(year), month, day: Number(day) };
}

/** Countries differ in the order of day and month, so only a date that has one reading is taken. */
function parseNumericDate(text: string): DateParts | Refusal | null {
  const iso = /^((?:19|20)\d\d)([-/.])(\d\d?)\2(\d\d?)$/.exec(text);
  if (iso !== null) return { year: Number(iso[1]), month: Number(iso[3]), day: Number(iso[4]) };
  const [, a, b, typedYear] =
    /^(\d\d?)[-/.](\d\d?)[-/.]((?:19|20)\d\d)$/.exec(text) ??
    /^(\d\d?)\/(\d\d?)(?:\/(\d\d))?$/.exec(text) ??
    /^(\d\d?)\.(\d\d?)\.$/.exec(text) ??
    /^(\d\d)\.(\d\d)\.(\d\d)$/.exec(text) ??
    [];
  if (a === undefined || b === undefined) return null;
  if (typedYear?.length === 2)
    return refuseValue(text, `“${text}” is ambiguous: its year has only two digits.`, "Write it like 2026-12-21.");
  const [first, second, year] = [Number(a), Number(b), typedYear === undefined ? null : Number(typedYear)];
  if (first === second || Math.max(first, second) > 12 || Math.min(first, second) === 0)
    return { year, month: Math.min(first, second), day: Math.max(first, second) };
  const spell = (day: number, month: number): string => `${day} ${monthNames[month - 1]} ${year ?? ""}`.trim();
  return refuseValue(
    text,
    `“${text}” is ambiguous: it can be ${spell(first, second)} or ${spell(second, first)}.`,
    "Write the month's name, or the year first, like 2026-12-21.",
  );
}

function checkDate(year: Year, month: number | null, day: number): Refusal | null {
  const noSuchDate = (why: string) => refuse("bad-argument", `That date does not exist: ${why}.`, "Check the date.");
  if (month !== null && (month < 1 || month > 12)) return noSuchDate(`there is no month ${month}`);
  if (day < 1) return noSuchDate("there is no day 0");
  // 2000 is a leap year.
  const days = month === null ? 31 : new Date(Date.UTC(year ?? 2000, month, 0)).getUTCDate();
  const name = month === null ? "a month" : `${monthNames[month - 1]} ${year ?? ""}`.trim();
  return day <= days ? null : noSuchDate(`${name} has only ${days} days`);
}
