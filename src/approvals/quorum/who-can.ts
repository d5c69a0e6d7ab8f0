// Formats the list of people who can approve, for the card. Uses names, not mentions, so nobody is notified.
import type { PersonRef } from "../../core/person.ts";

/** Further people are shown as a count. */
const namesMost = 6;

/** "Chloe is on call; Ben or Ana can too", "Ben or Ana", "nobody can approve now" */
export function whoCanWords(eligible: readonly PersonRef[], onShift: ReadonlySet<string>): string {
  if (eligible.length === 0) return "nobody can approve now";
  const first = eligible.filter(({ userId }) => onShift.has(userId)).map(({ name }) => name);
  const others = eligible.filter(({ userId }) => !onShift.has(userId)).map(({ name }) => name);
  const shift = first.length === 0 ? [] : [`${listed(first)} ${first.length === 1 ? "is" : "are"} on call`];
  const rest = others.length === 0 ? [] : [`${listed(others, "or")}${first.length === 0 ? "" : " can too"}`];
  return [...shift, ...rest].join("; ");
}

/** "Ben", "Ben and Ana", "Ben, Ana and 3 others" */
export function listed(names: readonly string[], word: "and" | "or" = "and"): string {
  const shown = names.length <= namesMost ? names : names.slice(0, namesMost - 1);
  const more = names.length - shown.length;
  const all = more === 0 ? shown : [...shown, `${more} others`];
  if (all.length <= 1) return all.join("");
  return `${all.slice(0, -1).join(", ")} ${word} ${all.at(-1) ?? ""}`;
}
