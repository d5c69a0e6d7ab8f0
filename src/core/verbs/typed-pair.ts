// Reads one typed KEY=VALUE or KEY-, with its quotes or code format.
// A refusal names the key and never the value, which may be a secret.

import { isRefusal, type Refusal, refuse } from "../refusal.ts";
import { checkAsTyped, checkQuoted, checkUnquoted, valueRefusal } from "./value-checks.ts";
import { unescapeValue } from "./value-quoting.ts";

export interface KeyValue {
  readonly key: string;
  /** null is `KEY-`, which removes the key. */
  readonly value: string | null;
}

export interface TypedPair extends KeyValue {
  /** The offset after it. */
  readonly end: number;
  /** It had no quotes, so the next word may be the rest of its value. */
  readonly isBare: boolean;
}

/** `KEY=`, `"KEY=` as in a shell, or `KEY-`. The key may be in code format. */
const pairStart = /(?<quote>["'“”„‘’‚]?)(?<tick>`?)(?<key>[\w.][\w.-]*)(?:\k<tick>=|-\k<tick>(?!\S))/y;
const word = /\S*/y;

/** Returns null if no pair begins at this offset. */
export function readTypedPair(text: string, at: number): TypedPair | Refusal | null {
  pairStart.lastIndex = at;
  const match = pairStart.exec(text);
  const { quote = "", key = "" } = match?.groups ?? {};
  if (match === null) return null;
  const start = pairStart.lastIndex;
  if (!match[0].endsWith("=")) return quote === "" ? { key, value: null, end: start, isBare: false } : null;
  const read = quote === "" ? readValue(text, start, key) : readQuoted(text, { key, quote, start });
  return isRefusal(read) ? read : { key, isBare: false, ...read };
}

type Value = { readonly value: string; readonly end: number; readonly isBare?: boolean };

function readValue(text: string, at: number, key: string): Value | Refusal {
  const [quote = ""] = /^(?:\$['‘’]|```|[`"'“”„‘’‚])/.exec(text.slice(at, at + 3)) ?? [];
  if (quote !== "") return readQuoted(text, { key, quote, start: at + quote.length });
  word.lastIndex = at;
  const [value = ""] = word.exec(text) ?? [];
  return checkAsTyped(key, value) ?? checkUnquoted(key, value) ?? { value, end: at + value.length, isBare: true };
}

interface Opening {
  readonly key: string;
  readonly quote: string;
  /** The offset of the value. */
  readonly start: number;
}

/** A closing quote ends its word. Phones mix straight and curly quotes. */
function closingPattern(quote: string): RegExp {
  if (quote.startsWith("`")) return new RegExp(`${quote}(?!\\S)`, "g");
  if (quote.startsWith("$")) return /\\.|['‘’](?!\S)/gs;
  return /["“”„]/.test(quote) ? /["“”](?!\S)/g : /['‘’](?!\S)/g;
}

function readQuoted(text: string, { key, quote, start }: Opening): Value | Refusal {
  const closing = closingPattern(quote);
  closing.lastIndex = start;
  let found = closing.exec(text);
  while (found?.[0].startsWith("\\")) found = closing.exec(text);
  if (found === null)
    return refuse(
      "bad-value",
      `The value of ${key} begins with a quote that is not closed at the end of a word.`,
      "Put the whole value in one pair of quotes, with a space after it.",
    );
  const typed = text.slice(start, found.index).replaceAll("\r\n", "\n");
  const problem = checkAsTyped(key, typed) ?? (quote.startsWith("$") ? null : checkQuoted(key, typed, quote));
  if (problem !== null) return problem;
  const value = quote.startsWith("$") ? unescapeValue(typed) : typed;
  if (value !== null) return { value, end: closing.lastIndex };
  return valueRefusal(key, "an unknown escape", String.raw`In $'…', write \n, \t, \r, \\, \', \x41 or \u00e9.`);
}
