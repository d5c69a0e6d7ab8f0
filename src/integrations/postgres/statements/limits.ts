// Refuses text that would cost too much to read. The parser runs on the main thread.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import { maxSqlFileLength } from "../../../core/verbs/command-checks.ts";
import type { Token } from "./library.ts";

/** In characters. */
export const maxTextLength = maxSqlFileLength;
export const maxStatements = 1_000;
/** In tokens with their copies. A text without copies passes at any size. */
const maxTreeSize = 64_000;

const split = "Split it into several requests.";

export function checkTextLength(text: string): Refusal | null {
  if (text.length <= maxTextLength) return null;
  return refuse("too-long", `The SQL has ${text.length} characters. The bot reads at most ${maxTextLength}.`, split);
}

export function checkStatementCount(count: number): Refusal | null {
  if (count === 0) return refuse("bad-value", "The text has no statement.", "Send one, such as SELECT 1.");
  if (count <= maxStatements) return null;
  return refuse("too-long", `The SQL has ${count} statements. The bot runs at most ${maxStatements} together.`, split);
}

export const tooDeep = (): Refusal =>
  refuse(
    "too-long",
    "The SQL is nested too deeply, or chains too many operators or UNIONs.",
    "Simplify it. For many values, use IN or VALUES.",
  );

interface Bracket {
  /** How often the tree holds what stands directly in it, and what stands in the present assignment. */
  readonly copies: number;
  assignmentCopies: number;
  items: number;
  readonly followsSetOrComma: boolean;
}

/**
 * For `SET (a, b) = value` the library writes the value's tree once for each column. Nested in itself, a few hundred
 * characters would give gigabytes. So the tokens are counted with their copies before anything is parsed.
 */
export function checkTreeSize(tokens: readonly Token[]): Refusal | null {
  const open = (copies: number, followsSetOrComma: boolean): Bracket => ({
    copies,
    assignmentCopies: copies,
    items: 1,
    followsSetOrComma,
  });
  const outer: Bracket[] = [];
  let [inner, size] = [open(1, false), 0];
  for (const [index, { word }] of tokens.entries()) {
    const before = tokens[index - 1]?.word;
    size += inner.assignmentCopies;
    if (word === ",") inner.items += 1;
    if (word === "," || word === ";") inner.assignmentCopies = inner.copies;
    if (word === "(" || word === "[") {
      outer.push(inner);
      inner = open(inner.assignmentCopies, before === "SET" || before === ",");
    } else if (word === ")" || word === "]") {
      const closed = inner;
      inner = outer.pop() ?? inner;
      if (closed.followsSetOrComma && tokens[index + 1]?.word === "=") inner.assignmentCopies *= closed.items;
    }
  }
  if (size <= Math.max(maxTreeSize, tokens.length)) return null;
  return refuse(
    "too-long",
    "The SQL assigns too much to lists of columns.",
    "Assign each column by itself: SET a = 1, b = 2.",
  );
}
