// Parses cron schedules as Kubernetes, Argo CD, Velero and the Spark Operator do.
// It differs from crontab(5). Source: robfig/cron v3, parser.go and spec.go.
import { dayMs, minuteMs } from "../core/time/duration.ts";

/** robfig/cron gives up after five years. */
export const maxDays = 5 * 366;

const ranges = [
  { min: 0, max: 59, names: [] },
  { min: 0, max: 23, names: [] },
  { min: 1, max: 31, names: [] },
  { min: 1, max: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { min: 0, max: 6, names: "sun mon tue wed thu fri sat".split(" ") },
] as const satisfies readonly Range[];

interface Range {
  readonly min: number;
  readonly max: number;
  readonly names: readonly string[];
}

interface Field {
  /** Ascending. */
  readonly values: readonly number[];
  readonly isStar: boolean;
}

function parseItem(item: string, { min, max, names }: Range): Field | null {
  const [, first, last, stepText] = /^([*?]|\w+)(?:-(\w+))?(?:\/(\d+))?$/.exec(item.toLowerCase()) ?? [];
  if (first === undefined) return null;
  const numberOf = (word: string) =>
    names.includes(word) ? min + names.indexOf(word) : /^\d+$/.test(word) ? Number(word) : Number.NaN;
  const [isAll, step] = [first === "*" || first === "?", Number(stepText ?? 1)];
  const from = isAll ? min : numberOf(first);
  const to = isAll || (last === undefined && stepText !== undefined) ? max : numberOf(last ?? first);
  if (!(min <= from && from <= to && to <= max && step > 0)) return null;
  const values = Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);
  return { values, isStar: isAll && step === 1 };
}

function parseField(text: string, range: Range): Field | null {
  const parsed = text.split(",").flatMap((item) => (item === "" ? [] : [parseItem(item, range)]));
  const items = parsed.filter((item) => item !== null);
  if (items.length < parsed.length) return null;
  const values = [...new Set(items.flatMap((item) => item.values))].sort((a, b) => a - b);
  return { values, isStar: items.some((item) => item.isStar) };
}

/** The first start strictly after `afterMs`, in UTC. null: the schedule is invalid, or it never starts. */
export function nextStart(schedule: string, afterMs: number): number | null {
  const texts = schedule.trim().split(/\s+/);
  const [minutes, hours, days, months, weekdays] = ranges.map((range, index) => parseField(texts[index] ?? "", range));
  if (texts.length !== ranges.length || !minutes || !hours || !days || !months || !weekdays) return null;
  const times = hours.values.flatMap((hour) => minutes.values.map((minute) => (hour * 60 + minute) * minuteMs));
  for (let count = 0; count <= maxDays; count += 1) {
    const midnight = (Math.floor(afterMs / dayMs) + count) * dayMs;
    const date = new Date(midnight);
    const [isDay, isWeekday] = [days.values.includes(date.getUTCDate()), weekdays.values.includes(date.getUTCDay())];
    const isDue = days.isStar || weekdays.isStar ? isDay && isWeekday : isDay || isWeekday;
    if (!isDue || !months.values.includes(date.getUTCMonth() + 1)) continue;
    const time = times.find((ms) => midnight + ms > afterMs);
    if (time !== undefined) return midnight + time;
  }
  return null;
}

/** 52 whole weeks, with the first of each month. */
export const sampleDays = 364;
const sampleStart = Date.UTC(2001, 0, 1);

/** How often it starts on a day on which it is due, and on how many of `sampleDays` it is. null if it is invalid. */
export function countStarts(schedule: string): { readonly perDay: number; readonly days: number } | null {
  if (!isValidSchedule(schedule)) return null;

  const [minute = "", hour = "", ...dates] = schedule.trim().split(/\s+/);
  const perDay =
    (parseField(minute, ranges[0])?.values.length ?? 0) * (parseField(hour, ranges[1])?.values.length ?? 0);
  const daily = ["0", "0", ...dates].join(" ");
  const end = sampleStart + sampleDays * dayMs;
  let days = 0;
  for (let at = nextStart(daily, sampleStart - 1); at !== null && at < end; at = nextStart(daily, at)) days += 1;
  return { perDay, days };
}

export const isValidSchedule = (schedule: string): boolean => {
  const texts = schedule.trim().split(/\s+/);
  return texts.length === ranges.length && ranges.every((range, index) => parseField(texts[index] ?? "", range));
};
