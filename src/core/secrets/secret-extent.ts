// Finds where a secret value in a text ends: at its closing quote, or at the end of its word, line or block.
import { maskStart } from "./secret-names.ts";
import { matchAt, nextMatch, type Span } from "./secret-spans.ts";

/** `config`: a text inside an object, such as a file in a ConfigMap. `prose`: a log line, a message, or any other text. */
export type TextKind = "config" | "prose";

export interface Extent extends Span {
  readonly isQuoted: boolean;
}

export interface ExtentOptions {
  readonly findNext: (pattern: RegExp, from: number) => number;
  readonly kind: TextKind;
  readonly reach: "word" | "line" | "element";
  /** The name's column, where it begins its line. */
  readonly indent: number | null;
}

/** A password may hold `;`, `,` and `&`, so they end it only before the next `name=`. */
const wordEnd = /\s|\\?["'`](?!\w)|,\\?["']|[;,&](?=[\w.-]{1,40}=|\s|$)/g;
/** Prose may quote a text whose line ends are escapes. */
const proseWordEnd = new RegExp(`${wordEnd.source}|\\\\n`, "g");
/** As a logged form or header has its values. */
const stringList = /\["(?:[^"\\\n]|\\.|", ?"){1,2000}"\]/y;
const scheme = /(?:bearer|basic|token|apikey) (?=\S)/iy;

/** Returns null if there is no single value, or only a mask. */
export function findValue(text: string, from: number, { kind, reach, indent, findNext }: ExtentOptions): Extent | null {
  const quote = matchAt(/\\{0,3}["']/y, text, from);
  const start = from + quote.length + matchAt(scheme, text, from + quote.length).length;
  const plain = (end: number): Extent => ({ start, end, isQuoted: false });
  if (maskStart.test(text.slice(start, start + 12))) return null;
  if (quote !== "") return { start, end: closingQuote(text, start, quote), isQuoted: true };
  if (reach === "element") return plain(findNext(/</g, start));
  const block = matchAt(kind === "config" ? /(?:[|>][+\d-]{0,2})?\r?\n/y : /[|>][+\d-]{0,2}\r?\n/y, text, from);
  if (block !== "") return findBlock(text, from + block.length, indent);
  // The brackets and the outer quotes stay, so that a log line is still JSON.
  const strings = kind === "prose" ? matchAt(stringList, text, start) : "";
  if (strings !== "") return { start: start + 2, end: start + strings.length - 2, isQuoted: true };
  if (matchAt(/\{["'\s}]|\[[{\s\]]|\["/y, text, start) !== "")
    return kind === "config" && text[start] === "[" ? plain(findNext(/(?<=\])/g, start + 1)) : null;
  if (reach === "line") return plain(findNext(/\r?\n| → | #|(?<=\S)["'],?$|, ?["']?\w{1,40}["']?: /g, start));
  return plain(findNext(kind === "prose" ? proseWordEnd : wordEnd, start));
}

/** Returns the offset of the closing quote, or the line's end if there is none. */
export function closingQuote(text: string, start: number, quote: string): number {
  for (let at = start; at < text.length; at += 1) {
    if (text[at] === "\n") return at;
    if (quote === "'" && text.startsWith("''", at) && at > start) at += 1;
    else if (text.startsWith(quote, at)) return at;
    else if (text[at] === "\\" && quote !== "'") at += 1;
  }
  return text.length;
}

/** Finds the YAML block under a key. If the key's column is unknown, it uses the first line's indentation. */
function findBlock(text: string, lineStart: number, indent: number | null): Extent | null {
  const depth = matchAt(/ {0,200}/y, text, lineStart).length;
  const start = lineStart + depth;
  const isList = text.startsWith("- ", start);
  if (depth + (isList ? 1 : 0) <= (indent ?? 0) || maskStart.test(text.slice(start, start + 12))) return null;
  return { start, end: blockEnd(text, start, indent ?? depth - 1), isQuoted: true };
}

/** The end of the lines after `from` that are indented deeper than `indent`, or are items of a list at that column. */
export function blockEnd(text: string, from: number, indent: number): number {
  let end = nextMatch(/\n/g, text, from);
  for (let line = end; line < text.length;) {
    const spaces = matchAt(/[ \t\r]*/y, text, line + 1).length;
    const first = line + 1 + spaces;
    const isEmpty = first >= text.length || text[first] === "\n";
    if (!isEmpty && spaces + (text.startsWith("- ", first) ? 1 : 0) <= indent) break;
    line = nextMatch(/\n/g, text, first);
    if (!isEmpty) end = line;
  }
  return end;
}
