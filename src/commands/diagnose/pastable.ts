// Commands for a terminal hold names from logs, events and annotations, and those may be written by anybody.
import type { Next } from "./finding.ts";

const isCommand = /^(?:kubectl|helm) /;
/** One call of the program: outside of single quotes, nothing that a shell reads as more than text. */
const oneCall = /^(?:kubectl|helm) (?:[\w .,/:=@%+#-]|'[^']*')+$/;

/** Whether whoever pastes it runs what it shows and nothing else. */
export function isPastable(next: Next): boolean {
  if (next.kind === "run" || next.paste === undefined || !isCommand.test(next.paste)) return true;
  return next.paste.split("\n").every((line) => oneCall.test(line));
}
