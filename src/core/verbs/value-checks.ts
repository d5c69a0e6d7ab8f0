// Refuses a typed value that may not be what the person meant, and says how to spell each meaning.

import { tryJson } from "../json/read-json.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { visibleLines } from "../text/visible.ts";
import { emojiName } from "./value-quoting.ts";

/** No line with this code is read again as a phrase, because that could drop a part of the value. */
export const valueRefusal = (key: string, found: string, hint: string): Refusal =>
  refuse("bad-value", `The value of ${key} has ${found}.`, hint);

const rewritten: readonly (readonly [pattern: RegExp, name: string, hint: string])[] = [
  [/(?! )\p{Zs}/u, "a no-break or other special space", "Type a plain space."],
  [/[“”„‟‘‚‛]|(?<!\p{L})’|’(?!\p{L})/u, "a curly quote", `Type a straight one, " or ', with smart punctuation off.`],
  [/[—―](?=\w)|(?<![^\s=])[–‒−](?=\w)/, "a long dash before a word", "Type - or --, with smart punctuation off."],
];

/** Checks the characters of any value, before its escapes are read. */
export function checkAsTyped(key: string, typed: string): Refusal | null {
  for (const [pattern, name, hint] of rewritten) {
    const [found] = pattern.exec(typed) ?? [];
    if (found === undefined) continue;
    const escaped = `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`;
    return valueRefusal(key, name, `${hint} To keep it, write ${escaped} inside ${key}=$'…'.`);
  }
  return checkVisible(key, typed);
}

/** Refuses invisible and text-reordering characters, also in a value from a form or a file. Line ends and tabs pass. */
export function checkVisible(key: string, value: string): Refusal | null {
  const text = value.replaceAll("\r\n", "\n");
  const shown = visibleLines(text);
  if (shown === text) return null;
  let at = 0;
  while (shown[at] === text[at]) at += 1;
  const point = (text.codePointAt(at) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  return valueRefusal(
    key,
    `an invisible character (U+${point}) at position ${at + 1}`,
    "Approvers could not see it. Type the value instead of pasting it.",
  );
}

export function checkUnquoted(key: string, value: string): Refusal | null {
  const inQuotes = `put the whole value in single quotes: ${key}='…'`;
  if (value.includes("`")) return valueRefusal(key, "code format in a part of it", `Remove that, or ${inQuotes}`);
  const isOdd = (quote: string): boolean => value.split(quote).length % 2 === 0;
  if (isOdd('"') || (isOdd("'") && !/\w'\w/.test(value)) || /[=,]["']/.test(value.replace(/^[[{].*/, "")))
    return valueRefusal(key, "a quote inside it", `To keep quotes and spaces, ${inQuotes}, or in backticks.`);
  if (/^([*_~]).+\1$/.test(value) || (key.startsWith("_") && value.endsWith("_")))
    return valueRefusal(
      key,
      "the marks of bold, italic or struck text",
      `Remove the format. To keep them, ${inQuotes}`,
    );
  return checkEmoji(key, value);
}

/** `quote` is the mark that the value began with. */
export function checkQuoted(key: string, value: string, quote: string): Refusal | null {
  if (quote.startsWith("`"))
    return value.includes(quote) ? valueRefusal(key, "several pieces of code", "Format the value as one.") : null;
  const isDouble = /["“”„]/.test(quote);
  const hint = `Put the value in ${isDouble ? "single" : "double"} quotes or in backticks, without escapes.`;
  if (isDouble && /\\(?:["\\$`]|$)/.test(value))
    return valueRefusal(key, "a backslash that a shell would remove between double quotes", hint);
  const hasOwnQuote = isDouble
    ? value.includes('"') && typeof tryJson(value) !== "object"
    : /(?<!\w)'|'(?!\w)/.test(value);
  return hasOwnQuote ? valueRefusal(key, "the same quote inside as around it", hint) : checkEmoji(key, value);
}

export function checkEmoji(key: string, value: string): Refusal | null {
  if (!emojiName.test(value)) return null;
  const hint = "For the text with its colons, put the value in backticks. For the emoji, use the form.";
  return valueRefusal(key, "a name between colons, which is how Slack sends an emoji", hint);
}
