// Normalizes equivalent argument values: `2h` and `120m`, `--as TOKEN`, a person with and without @.
import { unitMs } from "../../core/time/duration.ts";

/** Only for comparing. Apply it to both the rule's value and the typed one. */
export function normalizeArgument(argument: string, text: string): string {
  if (argument === "as") return text.toLowerCase();
  if (argument === "person" || argument === "to") return text.replace(/^@(?=[UW][A-Z0-9]+$)/, "");
  const [, count, unit] = argument === "for" ? (/^(\d{1,6})([smhd])$/.exec(text) ?? []) : [];
  return count === undefined ? text : `${Number(count) * unitMs[unit as keyof typeof unitMs]}ms`;
}
