// Shows a place in the text: its line and column, and that line with a caret under it.

import { visible } from "../../../core/text/visible.ts";

interface Place {
  /** Both from 1. The column is in characters, and a tab is one. */
  readonly line: number;
  readonly column: number;
  readonly excerpt: string;
}

/** In characters. A longer line would wrap, and the caret would stand under something else. */
const [maxBefore, maxAfter] = [40, 20];

/** PostgreSQL also ends a `--` comment at a lone carriage return. */
const lineEnd = /\r\n|\r|\n/;

export const lineAt = (text: string, index: number): number => text.slice(0, index).split(lineEnd).length;

export function placeAt(text: string, index: number): Place {
  const before = [...(text.slice(0, index).split(lineEnd).at(-1) ?? "")];
  const after = [...(text.slice(index).split(lineEnd, 1)[0] ?? "")];
  const left = `${before.length > maxBefore ? "…" : ""}${shown(before.slice(-maxBefore))}`;
  const right = `${shown(after.slice(0, maxAfter))}${after.length > maxAfter ? "…" : ""}`;
  const excerpt = `${left}${right}\n${" ".repeat(displayWidth(left))}^`;
  return { line: lineAt(text, index), column: before.length + 1, excerpt };
}

/** Surfaces differ in how wide they draw a tab. */
const shown = (characters: readonly string[]): string => visible(characters.join("").replaceAll("\t", "  "));

/** Emoji, Hangul, CJK and full-width forms take two cells of a fixed-width font. */
const wide =
  /\p{Emoji_Presentation}|\uFE0F|[\u1100-\u115F\u2E80-\uA4CF\uAC00-\uD7A3\uF900-\uFAFF\uFF01-\uFF60\u{20000}-\u{3FFFD}]/u;

function displayWidth(text: string): number {
  const graphemes = [...new Intl.Segmenter("en").segment(text)];
  return graphemes.reduce((sum, { segment }) => sum + (wide.test(segment) ? 2 : 1), 0);
}
