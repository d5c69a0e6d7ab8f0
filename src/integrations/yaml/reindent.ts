// Indents the continuation lines inside YAML quotes and brackets, so that the parser accepts what kubectl does.
// go-yaml ignores their indentation; the parser wants it deeper than the key's.
import { Lexer } from "yaml";
import { unexplainedError } from "./errors.ts";
import type { Piece } from "./split.ts";

/** Returns a text with the same values on the same lines. Throws UnreadableManifest for an unclosed quote or bracket. */
export function reindent(piece: Piece): string {
  let [before, rest, last] = ["", piece.text, -1];
  for (;;) {
    const start = findFirstUnjoined(rest);
    // If the lexer still stops there after indenting, the text has another error, which the parser reports.
    if (start === null || before.length + start === last) return before + rest;
    const end = findClosingOffset(rest, start);
    if (end === null) throw unclosedError(rest[start] ?? "", before + rest.slice(0, start), piece);
    last = before.length + start;
    const line = rest.lastIndexOf("\n", start) + 1;
    const key = /^[ ?:-]*/.exec(rest.slice(line, start))?.[0] ?? "";
    const moved = rest.slice(start, end).replace(/\n(?!\n)/g, `\n ${" ".repeat(key.length)}`);
    before += rest.slice(0, line);
    rest = rest.slice(line, start) + moved + rest.slice(end);
  }
}

function unclosedError(mark: string, before: string, { linesBefore }: Piece): Error {
  const line = linesBefore + before.split("\n").length;
  return unexplainedError({ line, path: [] }, `the ${mark} that opens there is never closed`);
}

/** Returns the offset of the first quote or outermost bracket whose lines the lexer does not join. */
function findFirstUnjoined(text: string): number | null {
  let openedAt: number | null = null;
  for (const { source, start, depth } of lexTokens(text)) {
    if (source === flowCut || (isQuoted(source) && !isClosed(source))) return openedAt ?? start;
    openedAt = depth === 0 ? null : (openedAt ?? start);
  }
  return null;
}

/** Returns where the quotes or brackets that begin here end. At the start of a text, indentation does not matter. */
function findClosingOffset(text: string, from: number): number | null {
  for (const { source, start, depth } of lexTokens(text.slice(from)))
    if (depth === 0)
      return (isQuoted(source) && isClosed(source)) || /^[\]}]$/.test(source) ? from + start + source.length : null;
  return null;
}

interface Token {
  readonly source: string;
  readonly start: number;
  /** The number of brackets that are open after this token. */
  readonly depth: number;
}

// The lexer's own marks between the pieces of the text: a document begins, a scalar follows, brackets were cut off.
const [documentStart, scalarFollows, flowCut] = ["\u0002", "\u001F", "\u0018"];

function* lexTokens(text: string): Iterable<Token> {
  let [start, depth, isScalar] = [0, 0, false];
  for (const source of new Lexer().lex(text)) {
    if (source === documentStart) continue;
    if (!isScalar && /^[[{]$/.test(source)) depth += 1;
    if (!isScalar && /^[\]}]$/.test(source)) depth -= 1;
    isScalar = source === scalarFollows;
    if (isScalar) continue;
    yield { source, start, depth };
    if (source !== flowCut) start += source.length;
  }
}

const isQuoted = (source: string): boolean => /^["']/.test(source);

/** Whether the last quote ends the text: `\"` does not, and neither does `''` in single quotes. */
function isClosed(source: string): boolean {
  const [quote = "", last] = [source[0], source.length - 1];
  const escapedBy = quote === '"' ? "\\" : "'";
  let escapes = 0;
  while (last - escapes > 1 && source[last - escapes - 1] === escapedBy) escapes += 1;
  return last > 0 && source[last] === quote && escapes % 2 === 0;
}
