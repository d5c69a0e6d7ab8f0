// Prints a value as kubectl does: as JSON, as YAML, or as Go writes it in a custom column.

import { isJsonObject, type Json, type JsonObject, listAt } from "../../core/json/json.ts";

export const sortedEntries = (map: JsonObject): readonly [string, Json][] =>
  Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));

export function jsonText(value: Json, indent: number): string {
  const sorted = (_: string, item: Json) => (isJsonObject(item) ? Object.fromEntries(sortedEntries(item)) : item);
  return JSON.stringify(value, sorted, indent).replaceAll(
    /[<>&]/g,
    (char) => `\\u00${char.charCodeAt(0).toString(16)}`,
  );
}

export function goText(value: Json): string {
  if (Array.isArray(value)) return `[${listAt(value).map(goText).join(" ")}]`;
  if (!isJsonObject(value)) return String(value ?? "<nil>");
  const pairs = sortedEntries(value).map(([key, item]) => `${key}:${goText(item)}`);
  return `map[${pairs.join(" ")}]`;
}

export const indented = (lines: readonly string[], by = "  "): readonly string[] =>
  lines.map((line) => line && by + line);

const isNested = (value: Json): boolean => typeof value === "object" && Object.keys(value ?? {}).length > 0;

/** It quotes what kubectl quotes, so that a search for `cpu: 100m` finds it. Unlike kubectl, it folds no long line. */
export function yamlLines(value: Json): readonly string[] {
  if (!isNested(value)) return typeof value === "string" ? textLines(value) : [JSON.stringify(value)];
  if (!isJsonObject(value)) return listAt(value).flatMap((item) => after("-", yamlLines(item)));
  return sortedEntries(value).flatMap(([key, item]) => {
    const [start, lines] = [`${scalar(key)}:`, yamlLines(item)];
    if (!isNested(item)) return after(start, lines);
    return [start, ...(Array.isArray(item) ? lines : indented(lines))];
  });
}

const after = (start: string, [first, ...others]: readonly string[]) => [`${start} ${first}`, ...indented(others)];

function textLines(text: string): readonly string[] {
  if (!text.includes("\n") || /^\s| \n| $|\n\n$|[^\P{C}\n]/u.test(text)) return [scalar(text)];
  return text.endsWith("\n") ? ["|", ...text.slice(0, -1).split("\n")] : ["|-", ...text.split("\n")];
}

/** What YAML 1.1 reads as another type: words, numbers, times of day and dates. */
const otherTypes = [
  /^(?:|~|null|true|false|yes|no|on|off|y|n|[+-]?\.inf|\.nan)$/i,
  /^[+-]?(?:0x[\da-f_]+|0[ob][0-7_]+|(?:\.\d+|\d[\d_]*(?:\.[\d_]*)?)(?:e[+-]?\d+)?)$/i,
  /^[+-]?\d[\d_]*(?::[0-5]?\d)+(?:\.\d*)?$/,
  /^\d{4}-\d\d?-\d\d?(?:[Tt ]\d\d?:\d\d?:[\d.]+(?:Z|[+-]\d\d:\d\d)?)?$/,
];
const syntax = /^(?:[ #,[\]{}&*!|>'"%@`]|[?-](?: |$)|---|\.\.\.)|: | #|[: ]$/;

function scalar(text: string): string {
  if (/\p{C}/u.test(text) || otherTypes.some((type) => type.test(text))) return JSON.stringify(text);
  return syntax.test(text) ? `'${text.replaceAll("'", "''")}'` : text;
}
