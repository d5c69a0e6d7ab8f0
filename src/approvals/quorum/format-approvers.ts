// Formats the list of people who can approve, for the card. Uses names, not mentions, so nobody is notified.
import type { PersonRef } from "../../core/person.ts";

/** Further people are shown as a count. */
const maxNames = 6;

/** "Chloe is on call; Ben or Ana can too", "Ben or Ana", "nobody can approve now" */
export function formatWhoCanApprove(eligible: readonly PersonRef[], onCall: ReadonlySet<string>): string {
  if (eligible.length === 0) return "nobody can approve now";
  const onCallNames = eligible.filter(({ userId }) => onCall.has(userId)).map(({ name }) => name);
  const others = eligible.filter(({ userId }) => !onCall.has(userId)).map(({ name }) => name);
  const onCallText =
    onCallNames.length === 0
      ? []
      : [`${formatNameList(onCallNames)} ${onCallNames.length === 1 ? "is" : "are"} on call`];
  const rest =
    others.length === 0 ? [] : [`${formatNameList(others, "or")}${onCallNames.length === 0 ? "" : " can too"}`];
  return [...onCallText, ...rest].join("; ");
}

/** "Ben", "Ben and Ana", "Ben, Ana and 3 others" */
export function formatNameList(names: readonly string[], word: "and" | "or" = "and"): string {
  const shown = names.length <= maxNames ? names : names.slice(0, maxNames - 1);
  const more = names.length - shown.length;
  const all = more === 0 ? shown : [...shown, `${more} others`];
  if (all.length <= 1) return all.join("");
  return `${all.slice(0, -1).join(", ")} ${word} ${all.at(-1) ?? ""}`;
}
