// Writes the fields of a submitted form as the command that they stand for.

import type { Form } from "../ports/surface.ts";
import { escapedText } from "./command-text.ts";

export type FieldArgument =
  | { readonly kind: "argument"; readonly text: string }
  /** The parser would alter the value. `message` goes under its field. */
  | { readonly kind: "error"; readonly message: string };

/** A field becomes a flag, such as `--reason "…"`. One whose name ends with `=` becomes a pair with its exact value. */
export function argumentOfField(name: string, value: string): FieldArgument {
  if (!name.endsWith("=")) return { kind: "argument", text: `--${name} ${quoted(asLine(value))}` };

  const message = checkExactValue(value);
  return message === null ? { kind: "argument", text: name + quoted(value) } : { kind: "error", message };
}

/** The words that were typed before the form opened, then its fields, then its token. */
export function commandOfForm(form: Pick<Form, "verb" | "text" | "token">, fields: readonly string[]): string {
  const { verb, text, token } = form;
  const hasVerb = text === verb || text.startsWith(`${verb} `);

  const words = [hasVerb ? text : `${verb} ${text}`.trim(), ...fields];
  if (token !== undefined) words.push(`--token ${quoted(token)}`);
  return words.join(" ");
}

/**
 * This mirrors the parser in src/language/parse/tokens.ts. Curly quotes count too, because the parser straightens them
 * before it splits a command into words.
 */
const quotes = [
  { mark: '"', any: /["“”„‟«»″]/, closing: /["“”„‟«»″][ ,]/ },
  { mark: "'", any: /['‘’‚‛′]/, closing: /['‘’‚‛′][ ,]/ },
] as const;

/** Picks a quote mark that the text does not contain, or else one that the text does not close. */
const pickQuoteMark = (text: string) =>
  (quotes.find(({ any }) => !any.test(text)) ?? quotes.find(({ closing }) => !closing.test(text)))?.mark;

/** The parser takes escaped text: `a < b and c > d` would be read as a link. */
function quoted(text: string): string {
  const mark = pickQuoteMark(text);
  return escapedText(mark === undefined ? `"${text.replaceAll(/["“”„‟«»″]/g, "'")}"` : `${mark}${text}${mark}`);
}

/** Joins prose, such as a reason, into one line, because a command is one line. */
const asLine = (text: string): string => text.trim().replaceAll(/\s+/g, " ");

const alteredByParser: readonly (readonly [RegExp, string])[] = [
  [/[\r\n]/, "This value has a line break. Write it on one line."],
  [/^\s|\s$/, "This value begins or ends with a space. Remove the space."],
  [/[\t\u00a0\u2007\u202f]/, "This value has a tab or a no-break space. Type a plain space."],
  [/[“”„‟«»″‘’‚‛′]/, "This value has a curly quote, which can't be sent as it is. Type a straight one: \" or '"],
  [/\s[—―–‒−][A-Za-z]/, "This value has a long dash before a word, which can't be sent as it is. Type - or --"],
];

/** Checks a value that another system gets, such as SQL. Returns why the parser would alter it, or null. */
function checkExactValue(text: string): string | null {
  const found = alteredByParser.find(([pattern]) => pattern.test(text));
  if (found !== undefined) return found[1];
  return pickQuoteMark(text) === undefined
    ? "This value has both \" and ' before a space or a comma, which a form can't send. Use one kind there, or send it in a manifest."
    : null;
}
