// Finds the quoted patterns of a line: the text after `| grep` or `--grep`, and the programs of jq, yq and awk.

import { doubleQuoted, replaceUnquoted } from "./syntax.ts";

const quoted = `${doubleQuoted}|'[^']*'|‘[^’]*’`;
const stage = String.raw`\|\s*(?:[ef]?grep|rg|jq|yq|awk)\s(?:${quoted}|\\.|[^|;&\n"'“‘\\])*`;
const grepFlag = String.raw`(?<!\S)(?:--|—)grep(?:=|\s+)(?:${doubleQuoted})`;

/** In a change, `KEY=a|grep` is one value, and what follows it is no pattern. */
const isRead = (text: string): boolean =>
  /^[^|]*\s(?:get|describe|logs?|events|top|list|ls|history|status)\b/.test(text);

/** Empties the double quotes of each pattern. */
export function withoutQuotedPatterns(text: string): string {
  const pipe = isRead(text) ? stage : String.raw`(?<=\s)${stage}`;
  return replaceUnquoted(text, `${pipe}|${grepFlag}`, (found) => replaceUnquoted(found, doubleQuoted, () => '""'));
}
