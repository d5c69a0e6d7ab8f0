// Parses a date or a time that begins or ends a period: `9am`, `yesterday 17:00`, `last night`, `2026-12-21T14:00Z`.
// It needs no clock. `occurrences.ts` finds out when that was.

import { isRefusal, type Refusal, refuse, refuseValue } from "../refusal.ts";
import { dayMs, hourMs, minuteMs } from "./duration.ts";
import { type NamedDays, parseNamedDays } from "./named-days.ts";
import { isZone } from "./zone.ts";

export interface NamedTime {
  /** As typed. */
  readonly text: string;
  /** null for a time of day alone. */
  readonly days: NamedDays | null;
  /** In ms from the day's midnight, by the clock. Both are the same for a time of day. null: all of the days. */
  readonly hours: Hours | null;
  /** “Before Monday” and “the end of June” mean only that edge. */
  readonly edge: "start" | "end" | null;
  /** null: the person's. */
  readonly zone: string | null;
}

interface Hours {
  readonly from: number;
  readonly until: number;
}

const dayParts: ReadonlyMap<string, Hours> = new Map([
  ["morning", { from: 0, until: 12 * hourMs }],
  ["afternoon", { from: 12 * hourMs, until: 18 * hourMs }],
  ["evening", { from: 18 * hourMs, until: dayMs }],
  ["night", { from: 18 * hourMs, until: dayMs + 8 * hourMs }],
]);

/** “Around 14:00” reaches this far to each side. */
const aroundMs = 30 * minuteMs;
const maxLength = 80;

/** A minus begins an offset only after ISO 8601's T, since 09:00-11:00 is a range. */
const zoneAtEnd =
  /(?<=:\d\d(?:\.\d+)?)z$|(?<=:\d\d(?:\.\d+)?) ?\+\d\d:?\d\d$|(?<=\dt[\d:.]+)-\d\d:?\d\d$| (?:(?:utc|gmt)(?:[+-][\d:]+)?|[cemp][sd]?t|[cew]es?t|[bijkh]st|(?:ae|nz|ak)[sd]t|sgt|hkt|msk|brt|(?:africa|america|asia|atlantic|australia|europe|indian|pacific)\/[\w/-]+)$/;
const clock = String.raw`(around |about )?(\d\d?(?:[:.]\d\d)? ?[ap]\.?m\.?|\d\d?:\d\d(?::\d\d(?:\.\d+)?)?|noon|midday|midnight)`;
const clockAtEdge = [new RegExp(`(?:^| )${clock}$`), new RegExp(`^${clock} `)];

/** Returns null if the text is no date and no time. Refuses one that is ambiguous or does not exist. */
export function parseNamedTime(text: string): NamedTime | Refusal | null {
  if (text.length > maxLength) return null;
  const lower = text
    .toLowerCase()
    .replaceAll(/[\s,]+/g, " ")
    .trim();
  const [typedZone = ""] = zoneAtEnd.exec(lower) ?? [];
  const [, edgeWord, words = ""] =
    /^(?:(before|start|beginning|after|end) )?(.*)$/.exec(toWords(lower.slice(0, lower.length - typedZone.length))) ??
    [];
  const [clockText = "", isAround, typedClock] = clockAtEdge.map((form) => form.exec(words)).find(Boolean) ?? [];
  const { name, part } = splitDayPart(words.replace(clockText, "").trim());
  const isThis = edgeWord !== undefined && /^(?:week|month|quarter|year)$/.test(name);
  const isClockAlone = name === "" && typedClock !== undefined;
  const days = isClockAlone ? null : parseNamedDays(isThis ? `this ${name}` : name);
  if (isRefusal(days) || (days === null && !isClockAlone)) return days;
  if ((typedClock ?? part) !== undefined && days !== null && !isOneDay(days)) return null;
  const at = typedClock === undefined ? null : readClock(typedClock, part);
  if (isRefusal(at)) return at;
  const zone = readZone(typedZone.trim());
  if (isRefusal(zone)) return zone;
  const reach = isAround === undefined ? 0 : aroundMs;
  const hours = at === null ? (part ?? null) : { from: at - reach, until: at + reach };
  const edge = edgeWord === undefined ? null : /^(?:after|end)$/.test(edgeWord) ? "end" : "start";
  return { text, days, hours, edge, zone };
}

/** `last-week` and `21-dec` need no quotes in a command. */
const toWords = (text: string): string =>
  text
    .replace(/(?<=\d)t(?=\d)/, " ")
    .replaceAll(/(?<=[a-z])[-_]|[-_](?=[a-z])/g, " ")
    .split(" ")
    .filter((word) => !/^(?:the|of|on|at|in|)$/.test(word))
    .join(" ");

function splitDayPart(text: string): { readonly name: string; readonly part: Hours | undefined } {
  const spelled = text
    .replace(/^overnight$/, "last night")
    .replace(/^tonight$/, "today night")
    .replace(/^last (?=night$|evening$)/, "yesterday ")
    .replace(/^this (?=morning$|afternoon$|evening$)/, "today ");
  const space = spelled.lastIndexOf(" ");
  const part = space === -1 ? undefined : dayParts.get(spelled.slice(space + 1));
  return { name: part === undefined ? spelled : spelled.slice(0, space), part };
}

const isOneDay = (days: NamedDays): boolean =>
  days.kind === "date" ||
  (days.kind === "weekday" && days.days === 1) ||
  (days.kind === "relative" && days.unit === "day");

/** Returns ms from midnight. “Last night at 2am” is after midnight, and “this evening at 8:30” after noon. */
function readClock(text: string, part: Hours | undefined): number | Refusal {
  const digits = text.replace(/^(?:noon|midday)$/, "12pm").replace("midnight", "12am");
  const [, hour, minute = 0, second = 0, half] = /^(\d+)(?:[:.](\d\d))?(?::([\d.]+))? ?([ap])?/.exec(digits) ?? [];
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === "p" ? 12 : 0);
  const ms = hours * hourMs + Number(minute) * minuteMs + Math.floor(Number(second) * 1_000);
  if (ms > dayMs || Number(minute) > 59 || Number(second) >= 60 || (half !== undefined && Number(hour) > 12))
    return refuseValue(text, `There is no time of day “${text}”.`, "Write it like 14:30 or 2:30pm.");
  const readings = [ms, ms + dayMs, ...(half === undefined ? [ms + dayMs / 2] : [])];
  return readings.find((at) => part !== undefined && at >= part.from && at <= part.until) ?? ms;
}

function readZone(text: string): string | null | Refusal {
  if (text === "") return null;
  if (/^(?:z|utc|gmt)$/.test(text)) return "UTC";
  const [, sign, hours = "", minutes = "00"] = /^(?:utc|gmt)?([+-])(\d\d?):?(\d\d)?$/.exec(text) ?? [];
  const zone = sign === undefined ? text : `${sign}${hours.padStart(2, "0")}:${minutes}`;
  const hint = "Write it like Europe/Berlin or UTC, or leave it out for your own.";
  if (/^[a-z]+$/.test(zone))
    return refuse(
      "bad-argument",
      `The time zone ${zone.toUpperCase()} is an abbreviation, and those are ambiguous.`,
      hint,
    );
  return isZone(zone) ? zone : refuseValue(text, `Unknown time zone “${text}”.`, hint);
}
