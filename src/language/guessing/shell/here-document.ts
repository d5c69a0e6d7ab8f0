// Splits a script into the line that has a here-document, the document, and the lines after it.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import { quote } from "../reply.ts";

export interface HereDocument {
  /** The first line, without `<<WORD`, and without a `cat` that only passes the document on. */
  readonly command: string;
  readonly word: string;
  /** A shell leaves the text of such a document as it is. */
  readonly isQuoted: boolean;
  readonly text: string;
  /** null: no line ends the document. */
  readonly after: readonly string[] | null;
}

const operator = /(?<!<)<<(?<dash>-?)[ \t]*(?<open>["'“”‘’]|\\?)(?<word>[A-Za-z_][\w.-]*)["'“”‘’]?/;
const bareCat = /^(?:[$%❯➜>] +)?cat(?: +-)? *\| */;

const isCode = (line: string): boolean => !/^\s*(?:#|$)/.test(line);

/** `script` is plain text. Returns null unless its first command has a here-document. */
export function splitHereDocument(script: string): HereDocument | null {
  const all = script.replace(/^\uFEFF/, "").split(/\r\n?|\n/);
  const start = all.findIndex(isCode);
  const last = all.findIndex((line, index) => index >= start && !/\\[ \t]*$/.test(line));
  const head = all.slice(start, last + 1).map((line) => line.replace(/\\[ \t]*$/, "").trim());

  const { dash, open, word } = operator.exec(head.join(" "))?.groups ?? {};
  if (word === undefined) return null;

  const lines = all.slice(last + 1).map((line) => (dash === "-" ? line.replace(/^\t+/, "") : line));
  // A runbook may indent the whole block. A deeper line with that word belongs to a value.
  const depth = Math.max(indentOf(all[start] ?? ""), indentOf(lines.find(isCode) ?? ""));
  const end = lines.findIndex((line) => line.trim() === word && indentOf(line) <= depth);
  return {
    command: head.join(" ").replace(operator, " ").trim().replace(bareCat, ""),
    word,
    isQuoted: open !== "",
    text: lines.slice(0, end === -1 ? undefined : end).join("\n"),
    after: end === -1 ? null : lines.slice(end + 1).filter(isCode),
  };
}

const indentOf = (line: string): number => line.length - line.trimStart().length;

/** Source: POSIX, Shell Command Language, 2.7.4. A backslash counts only before these four. */
const escapeOrExpansion = /\\([$`\\\n])|\$\{?[A-Za-z_]\w{0,60}\}?|\$[\d{(@*#?$!-]|`/g;

/** The text that a shell would pass on, unless that depends on the shell's variables or commands. */
export function expandHereDocument({ word, isQuoted, text }: HereDocument): string | Refusal {
  if (isQuoted) return text;

  const blanks: string[] = [];
  const expanded = text.replace(escapeOrExpansion, (found, escaped?: string) => {
    if (escaped === undefined) blanks.push(found === "`" ? "a command in backticks" : found);
    return escaped === "\n" ? "" : (escaped ?? found);
  });
  if (blanks.length === 0) return expanded;

  return refuse(
    "missing-argument",
    `Nothing was run. The bot has no shell and no value for ${quote(blanks.slice(0, 10))} in the here-document.`,
    `Fill in each value and send it again. If the text is meant as it stands, write <<'${word}'.`,
  );
}
