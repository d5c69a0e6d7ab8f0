// Finds words for the reader at the end of a command that gets a script.

import { asOffer, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { commandText } from "../../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";

const interpreter = /(?:\S*\/)?(?:(?:ba|a|da|z|k)?sh(?: -[euxvl]+)*|python[\d.]*(?: -u)?|node|ruby|perl|php)/;

/** After the interpreter comes a word that is neither a flag nor a path. */
const fileOfProse = new RegExp(`^(${interpreter.source}) '?(?!artisan )\\p{L}+[.,:!?]*'?(?: .*)?$`, "u");
const courtesy = /please|pls|thanks|thx|thank you|cheers|(?:with|run|using) this/;
const endsInProse = new RegExp(`^(.+?) (?:'?(?:${courtesy.source})(?![\\w-]).{0,80}|(?:[a-z]+,? ){1,12}[a-z]+:)$`, "i");

export const isCourtesy = (word = ""): boolean => new RegExp(`^(?:${courtesy.source})\\.?$`, "i").test(word);

/** On the command's own line, only their looks tell such words from arguments. So the person is asked. */
export function checkNoProseArguments(parsed: Parsed | Refusal): Refusal | null {
  if (isRefusal(parsed)) return null;
  const { action, typed } = parsed;
  const { command: whole = "" } = typed;
  const [, start] = fileOfProse.exec(whole) ?? endsInProse.exec(whole) ?? [];
  if (start === undefined || isRefusal(action.params.command?.read(start))) return null;
  const choice = (label: string, command: string) => ({
    label,
    command: escapedText(commandText(action, { ...typed, command }, { ...parsed, place: parsed })),
  });
  const message = `Nothing was requested yet. “${whole.slice(start.length + 1)}” would be passed to the program. What did you mean?`;
  const choices = [choice("Without these words", start), choice("As arguments", whole)];
  return asOffer(refuse("bad-value", message, "Write a file's name as ./NAME.", choices));
}
