// Splits “every weekday at 8am” off a phrase, so that the rest can become a schedule's command.

import { readValue } from "./values.ts";

const days = /\b(?:(?:every|each|on) (weekdays?)|(?:every|each) (?:day|night|morning|evening)|daily)\b/i;
const time = /\bat (\d\d?(?::\d\d)? ?[ap]m|\d\d?:\d\d)\b/i;

/** `when` is as `schedule` takes it. null if the phrase names no days, or no time. */
export function splitRepetition(text: string): { readonly rest: string; readonly when: string } | null {
  const [saidDays, weekdays] = days.exec(text) ?? [];
  const [saidTime, clock = ""] = time.exec(text) ?? [];
  const at = readValue([clock.replace(" ", "")])?.value.text;
  if (saidDays === undefined || saidTime === undefined || at === undefined) return null;
  const rest = text.replace(saidDays, "").replace(saidTime, "");
  return { rest, when: `${weekdays === undefined ? "daily" : "weekdays"} at ${at}` };
}
