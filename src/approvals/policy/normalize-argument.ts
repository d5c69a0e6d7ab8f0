// Normalizes equivalent argument values: `2h` and `120m`, `--as TOKEN`, a person with and without @.
import { parseDuration } from "../../core/time/duration.ts";

/** Only for comparing. Apply it to both the rule's value and the typed one. */
export function normalizeArgument(argument: string, text: string): string {
  if (argument === "as") return text.toLowerCase();
  if (argument === "person" || argument === "to") return text.replace(/^@(?=[UW][A-Z0-9]+$)/, "");
  const ms = argument === "for" ? parseDuration(text) : null;
  return ms === null ? text : `${ms}ms`;
}
