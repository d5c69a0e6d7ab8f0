// Parses a schedule's start times from plain words or cron.
// All input is in lower case, with single spaces.
import { isRefusal, type Refusal } from "../refusal.ts";
import { minuteMs } from "../time/duration.ts";
import type { Timing } from "../time/timing.ts";
import { weekdays } from "../time/weekdays.ts";
import { invalidTiming } from "./invalid-timing.ts";
import { clockText, wallsOf } from "./wall-clock.ts";

type Starts = Pick<Timing, "cron" | "words">;

export function readStarts(text: string): Starts | Refusal {
  if (text === "") return invalidTiming("The schedule has no times.", "Add days and a time.");
  if (/^(cron( |$)|[\d*][^ :]* [\d*]|[\d*][^ :]*( \S+){4,}$)/.test(text)) return readCron(text.replace(/^cron ?/, ""));
  if (text === "hourly") return every(60, text);
  const [, count = "1", unit] = /^every (?:(\d+) ?)?(m|mins?|minutes?|h|hours?)$/.exec(text) ?? [];
  if (unit !== undefined) return every(Number(count) * (unit.startsWith("h") ? 60 : 1), text);
  const [, days, time] = /^(?:every |on )?(.+?) at (.+)$/.exec(text) ?? [];
  if (days !== undefined && time !== undefined) return onDays(days, time);
  return invalidTiming(
    `“${text}” does not say on which days and at what time.`,
    "Write it like “daily at 02:00”, “every 15m” or “cron 30 1 * * 1-5”.",
  );
}

/** Minutes after midnight. An hour alone is refused: it could be of the morning or of the evening. */
export function readClock(text: string, after: "at" | "until"): number | Refusal {
  if (text === "midnight" || text === "noon") return text === "noon" ? 12 * 60 : 0;
  const [, hours, minutes, half] = /^(\d{1,2})(?::([0-5]\d))? ?(am|pm)?$/.exec(text) ?? [];
  const hour = Number(hours);
  if (half === undefined && minutes !== undefined && hour < 24) return hour * 60 + Number(minutes);
  if (half !== undefined && hour >= 1 && hour <= 12)
    return ((hour % 12) + (half === "pm" ? 12 : 0)) * 60 + Number(minutes ?? 0);
  const what =
    text === "" ? `The time after “${after}” is missing.` : `“${text}” after “${after}” is not a time of day.`;
  return invalidTiming(what, "Write it like 06:00, 15:30 or 3pm.");
}

function every(minutes: number, text: string): Starts | Refusal {
  if (minutes === 60) return { cron: "0 * * * *", words: "hourly" };
  if (60 % minutes === 0) return { cron: `*/${minutes} * * * *`, words: `every ${minutes}m` };
  const hours = minutes / 60;
  if (Number.isInteger(hours) && 24 % hours === 0) return { cron: `0 */${hours} * * *`, words: `every ${hours}h` };
  return invalidTiming(
    `“${text}” does not divide an hour into equal minutes, or a day into equal hours.`,
    "Use 5m, 10m, 15m, 20m, 30m, 1h, 2h, 3h, 4h, 6h, 8h or 12h.",
  );
}

const dayNames = ["mondays", "tuesdays", "wednesdays", "thursdays", "fridays", "saturdays", "sundays"];

/** Monday is 0. */
const dayGroups = [
  { typed: /^(daily|day|everyday)$/, words: "daily", field: "*", days: [0, 1, 2, 3, 4, 5, 6] },
  { typed: /^weekdays?$/, words: "weekdays", field: "1-5", days: [0, 1, 2, 3, 4] },
  { typed: /^weekends?$/, words: "weekends", field: "0,6", days: [5, 6] },
];

function onDays(text: string, time: string): Starts | Refusal {
  const read = text.split(/,? and | ?, ?/).map(readDays);
  const refusal = read.find(isRefusal);
  if (refusal !== undefined) return refusal;
  const minute = readClock(time, "at");
  if (isRefusal(minute)) return minute;
  const days = [...weekdays.keys()].filter((day) => read.flat().includes(day));
  const { words, field } = dayGroups.find((group) => group.days.join() === days.join()) ?? {
    words: days.map((day) => weekdays[day]).join(),
    field: days.map((day) => (day + 1) % 7).join(),
  };
  return {
    cron: `${minute % 60} ${Math.floor(minute / 60)} * * ${field}`,
    words: `${words} at ${clockText(minute * minuteMs)}`,
  };
}

function readDays(text: string): readonly number[] | Refusal {
  const group = dayGroups.find(({ typed }) => typed.test(text));
  if (group !== undefined) return group.days;
  const ends = text
    .split(/ ?[-–] ?| to /)
    .map((end) => dayNames.findIndex((name) => end.length >= 3 && name.startsWith(end)));
  if (ends.includes(-1) || ends.length > 2)
    return invalidTiming(
      `“${text}” is not a day of the week.`,
      "Write daily, weekdays, weekends, “mon,wed” or “mon-fri”.",
    );
  const [first = 0, last = first] = ends;
  return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, index) => (first + index) % 7);
}

const fields = [
  ["minute", "0 to 59"],
  ["hour", "0 to 23"],
  ["day of the month", "1 to 31"],
  ["month", "1 to 12 or jan to dec"],
  ["day of the week", "0 to 7 or sun to sat"],
] as const;

function readCron(cron: string): Starts | Refusal {
  const given = cron.split(" ").filter((field) => field !== "");
  if (given.length !== fields.length)
    return invalidTiming(
      `Cron takes 5 fields, and “${cron}” has ${given.length}.`,
      `Give ${fields.map(([name]) => name).join(", ")}, without seconds or a year.`,
    );
  for (const [index, [name, range]] of fields.entries())
    if (!isField(given[index] ?? "", index))
      return invalidTiming(
        `Field ${index + 1} of the cron, the ${name}, cannot be “${given[index]}”.`,
        `It takes ${range}, also as “1,3”, “1-5”, “*” or “*/5”.`,
      );
  return { cron, words: `cron ${cron}` };
}

/** Only what crontab(5) has: what is stored must not depend on one library's additions. */
function isField(field: string, index: number): boolean {
  const item = /^(\*|(\d{1,2}|[a-z]{3})(-(\d{1,2}|[a-z]{3}))?)(\/\d{1,2})?$/;
  if (!field.split(",").every((one) => item.test(one))) return false;
  try {
    wallsOf(fields.map((_, place) => (place === index ? field : "*")).join(" "));
    return true;
  } catch {
    return false;
  }
}
