// Splits a manifest's text into documents as kubectl does: at `---` lines, or after each JSON object.

import { unreadable } from "./errors.ts";
import { findHiddenCharacter } from "./hidden.ts";

export interface Piece {
  readonly text: string;
  /** The number of lines of the whole text before this piece. */
  readonly linesBefore: number;
}

/** kubectl reads text that begins with `{` as one or more JSON objects, and falls back to YAML if that fails. */
export function splitManifest(text: string): readonly Piece[] {
  return (/^\s*\{/.test(text) ? jsonPieces(text) : null) ?? yamlPieces(text);
}

/** These come from terminal colours, or from text that was decoded wrongly. */
const control = /(?![\t\n\r\u0085])\p{Cc}/u;

function yamlPieces(text: string): readonly Piece[] {
  const found = control.exec(text);
  if (found !== null) {
    const line = countLineBreaks(text.slice(0, found.index)) + 1;
    const message = `it holds the control character ${findHiddenCharacter(found[0])}`;
    throw unreadable({ line, path: [] }, message, "Delete it, or write it as an escape within double quotes.");
  }
  const pieces: Piece[] = [];
  let [start, linesBefore] = [0, 0];
  for (const { index } of text.matchAll(/^---/gm)) {
    const lineEnd = text.indexOf("\n", index);
    const end = lineEnd === -1 ? text.length : lineEnd;
    const after = text.slice(index + 3, end).trim();
    const piece = text.slice(start, index);
    const line = linesBefore + countLineBreaks(piece);
    if (after !== "" && !after.startsWith("#"))
      throw unreadable(
        { line: line + 1, path: [] },
        "--- ends a document, and text follows it",
        "Put that text into the next line.",
      );
    pieces.push({ text: piece, linesBefore });
    // The separator's line belongs to no piece, but still counts for line numbers.
    start = Math.min(end + 1, text.length);
    linesBefore = line + 1;
  }
  pieces.push({ text: text.slice(start), linesBefore });
  return pieces;
}

/** Returns null if the text is not a sequence of JSON objects. */
function jsonPieces(text: string): readonly Piece[] | null {
  const pieces: Piece[] = [];
  const marks = /["{}]/g;
  let [start, depth, linesBefore] = [0, 0, 0];
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    if (mark[0] === '"') marks.lastIndex = stringEnd(text, mark.index);
    else depth += mark[0] === "{" ? 1 : -1;
    if (mark[0] !== "}" || depth > 0) continue;
    const piece = text.slice(start, marks.lastIndex);
    if (!isJson(piece)) return null;
    pieces.push({ text: piece, linesBefore });
    linesBefore += countLineBreaks(piece);
    start = marks.lastIndex;
  }
  return text.slice(start).trim() === "" ? pieces : null;
}

/** Returns the offset after the closing quote, or the end of the text. */
function stringEnd(text: string, start: number): number {
  for (let at = start + 1; at < text.length; at += 1) {
    if (text[at] === "\\") at += 1;
    else if (text[at] === '"') return at + 1;
  }
  return text.length;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function countLineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) count += 1;
  return count;
}
