// Spells a shell's arguments as the text that the parser reads as the same words.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Verbs } from "../../../dispatch/api/arguments.ts";
import { escapeShellArguments } from "../../../language/parse/escape-values.ts";
import { plainText, tokenize } from "../../../language/parse/tokens.ts";
import { splitVerbatim, withExactWords } from "../../../language/parse/verbatim/split.ts";

/** Refuses a word that the parser would alter, as it does for text from Slack. */
export function spellLine(words: readonly string[], verbs: Verbs): string | Refusal {
  const dashes = words.includes("--") ? words.indexOf("--") : words.length;
  const own = escapeShellArguments(words.slice(0, dashes), verbs).map(spellWord);
  const altered = own.indexOf(null);
  if (altered !== -1)
    return refuse(
      "bad-argument",
      `Word ${altered + 1} would not reach the bot as it is written.`,
      "Write it on one line, without backticks, curly quotes or both kinds of quotes.",
    );

  const head = own.join(" ");
  const tail = words.slice(dashes + 1);
  if (tail.length === 0) return head;
  if (splitVerbatim(escapedText(head), verbs) === null)
    return refuse("too-many-words", "This command takes nothing after “--”.", "Leave the dashes out.");
  return withoutEntities(withExactWords(escapedText(head), tail, verbs));
}

function spellWord(word: string): string | null {
  // Backticks are Slack's code format, which the parser takes off.
  if (word.includes("`")) return null;

  const isExact = (spelling: string): boolean => {
    const read = tokenize(plainText(escapedText(spelling)));
    return !isRefusal(read) && read.length === 1 && read[0] === word;
  };
  // Around a query, the parser takes quotes off only if there is none of that kind inside.
  const quoted = ['"', "'"].filter((quote) => !word.includes(quote)).map((quote) => quote + word + quote);
  return [word, ...quoted].find(isExact) ?? null;
}

/** The reverse of `escapedText`. */
export const withoutEntities = (text: string): string =>
  text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
