// Says so when a time would be understood but for its zone, and how to write one. Pure.

import { zonePattern } from "../../dispatch/parse/times.ts";
import { type Here, scheduleTimes } from "./phrases/schedule-time.ts";
import { quoted } from "./reply.ts";

const pattern = new RegExp(String.raw`(?<= )${zonePattern}(?![\w/])`, "i");

/** Only examples: an abbreviation can stand for several zones. */
const examples: readonly (readonly [RegExp, string])[] = [
  [/^(?:p[sd]?t|pacific)\b/i, "America/Los_Angeles"],
  [/^(?:e[sd]?t|eastern)\b/i, "America/New_York"],
  [/^jst/i, "Asia/Tokyo"],
];

export function unknownZone(
  time: string,
  here: Here,
): { readonly why: string; readonly notes: readonly string[] } | null {
  const [said] = pattern.exec(time) ?? [];
  if (said === undefined || /^(?:utc|gmt)$|\/|^(?:some|any|this|next) /i.test(said)) return null;
  if (scheduleTimes(time, here).length > 0) return null;
  const city = `/${said
    .toLowerCase()
    .replaceAll(/^in | time$/g, "")
    .replaceAll(" ", "_")}`;
  const example =
    Intl.supportedValuesOf("timeZone").find((zone) => zone.toLowerCase().endsWith(city)) ??
    examples.find(([words]) => words.test(said))?.[1] ??
    "Europe/Berlin";
  return {
    why: `The bot can't tell which time zone ${quoted([said])} is`,
    notes: [
      `Write the zone as Area/City, such as ${example}, or as UTC. Without one, it is that of your Slack profile.`,
    ],
  };
}
