// Chooses the lines of a long log that a surface shows first: its end, or those around its error.

import { findLogError } from "../text/log-error.ts";
import { readLogLine } from "../text/log-line.ts";
import { counted } from "../text/plural.ts";
import type { LogFocus } from "./message.ts";

export interface LogExcerpt {
  readonly text: string;
  /** Which lines these are: “the last 25 of 200 lines”. */
  readonly which: string;
}

const maxLines = 25;
const maxChars = 2_400;
const maxLineChars = 600;
/** Java prints its stack frames after the exception, and Python prints them before it. */
const maxLinesAfter = 6;
const maxLinesAround = 15;

/** `log` must be redacted already, because long lines are cut. */
export function logExcerpt(log: string, focus: LogFocus): LogExcerpt {
  const all = log.split("\n");
  const error = focus === "error" ? findLogError(all) : null;
  const errorAt = error === null || error.kind === "hint" || error.kind === "warning" ? null : error.at;
  const to = errorAt === null ? all.length : endOfError(all, errorAt);
  const from = findExcerptStart(all, to, errorAt === null ? maxLines : maxLinesAround);
  const shown = all.slice(from, to);
  const total = counted(all.length, "line");
  const range =
    to === all.length ? `the last ${shown.length} of ${total}` : `lines ${from + 1} to ${to} of ${all.length}`;
  const cutCount = shown.filter((line) => line.length > maxLineChars).length;
  return {
    text: shown.map(truncateLine).join("\n"),
    which: `${range}${errorAt === null ? "" : ", around the error"}${cutCount === 0 ? "" : `, with ${counted(cutCount, "long line")} cut`}`,
  };
}

const truncateLine = (line: string): string =>
  line.length > maxLineChars ? `${line.slice(0, maxLineChars).toWellFormed()}…` : line;

/**
 * The error ends at the next routine line, such as a shutdown notice. Leaves room for the error's own line and a few
 * before it.
 */
function endOfError(lines: readonly string[], errorAt: number): number {
  let [to, chars] = [errorAt + 1, 0];
  for (const line of lines.slice(to, to + maxLinesAfter)) {
    chars += truncateLine(line).length + 1;
    if (chars > maxChars / 3 || readLogLine(line).level === "info") break;
    to += 1;
  }
  return to;
}

function findExcerptStart(lines: readonly string[], to: number, count: number): number {
  let [from, chars] = [to, 0];
  for (const line of lines.slice(Math.max(0, to - count), to).toReversed()) {
    chars += truncateLine(line).length + 1;
    if (chars > maxChars) break;
    from -= 1;
  }
  return from;
}
