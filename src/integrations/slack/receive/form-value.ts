// Quotes a form's value as a command argument. It mirrors the parser in src/dispatch/parse/tokens.ts.
import { escapedText } from "../../../core/verbs/command-text.ts";

/** Curly quotes count: a command's are made straight before its words are split. */
const quotes = [
  { mark: '"', any: /["“”„‟«»″]/, closing: /["“”„‟«»″][ ,]/ },
  { mark: "'", any: /['‘’‚‛′]/, closing: /['‘’‚‛′][ ,]/ },
] as const;

/** Picks a quote mark that the text does not contain, or else one that the text does not close. */
const quoteFor = (text: string) =>
  (quotes.find(({ any }) => !any.test(text)) ?? quotes.find(({ closing }) => !closing.test(text)))?.mark;

/** Slack escapes typed commands, but not the values of forms: `a < b and c > d` would be read as a link. */
export function quoted(text: string): string {
  const mark = quoteFor(text);
  return escapedText(mark === undefined ? `"${text.replaceAll(/["“”„‟«»″]/g, "'")}"` : `${mark}${text}${mark}`);
}

/** Of prose, such as a reason: a command is one line. */
export const asLine = (text: string): string => text.trim().replaceAll(/\s+/g, " ");

const changed: readonly (readonly [RegExp, string])[] = [
  [/[\r\n]/, "This value has a line break. Write it on one line."],
  [/^\s|\s$/, "This value begins or ends with a space. Remove the space."],
  [/[\t\u00a0\u2007\u202f]/, "This value has a tab or a no-break space. Type a plain space."],
  [/[“”„‟«»″‘’‚‛′]/, "This value has a curly quote, which can't be sent as it is. Type a straight one: \" or '"],
  [/\s[—―–‒−][A-Za-z]/, "This value has a long dash before a word, which can't be sent as it is. Type - or --"],
];

/** Checks a value that another system gets, such as SQL. Returns why the parser would alter it, or null. */
export function checkExactValue(text: string): string | null {
  const found = changed.find(([pattern]) => pattern.test(text));
  if (found !== undefined) return found[1];
  return quoteFor(text) === undefined
    ? "This value has both \" and ' before a space or a comma, which a form can't send. Use one kind there, or send it in a manifest."
    : null;
}
