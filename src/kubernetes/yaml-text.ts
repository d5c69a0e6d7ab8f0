// Renders an object as YAML for people to read and compare. The text is never parsed or sent.

import { afterSteps, atOnce, flatMapSteps, type Steps } from "../core/async/steps.ts";
import { isJsonObject, type Json, type JsonObject, listAt } from "../core/json/json.ts";
import { maskStored } from "../core/secrets/mask-by-origin.ts";
import { visible, visibleLines } from "../core/text/visible.ts";

// A scalar that every YAML reads as this very string, so that it needs no quotes.
const plain = /^(?!.*: )[A-Za-z_/][A-Za-z0-9_./@:%+-]*(?: [A-Za-z0-9_./@:%+()-]+)*$/;
const yamlKeywords: ReadonlySet<string> = new Set(["null", "true", "false", "yes", "no", "on", "off", "y", "n"]);

/** YAML of a stored object, with `***` for every secret that is not masked yet. */
export function yamlText(value: Json): string {
  return exactYaml(maskStored(value, () => "***"));
}

/** Renders YAML with sorted keys, escaped invisible characters, multi-line strings as blocks and a final newline. Hides nothing. */
export function exactYaml(value: Json): string {
  return atOnce(exactYamlSteps(value));
}

export function exactYamlSteps(value: Json): Steps<string> {
  return afterSteps(yamlLines(value, ""), (lines) => `${lines.join("\n")}\n`);
}

function yamlLines(value: Json, indent: string): Steps<readonly string[]> {
  if (Array.isArray(value)) return listLines(listAt(value), indent);
  if (isJsonObject(value)) return mapLines(value, indent);
  return [`${indent}${scalar(value)}`];
}

function mapLines(map: JsonObject, indent: string): Steps<readonly string[]> {
  const keys = Object.keys(map).sort();
  if (keys.length === 0) return [`${indent}{}`];
  return flatMapSteps(keys, (key) => entryLines(`${indent}${scalar(key)}:`, map[key] ?? null, indent));
}

function entryLines(start: string, value: Json, indent: string): Steps<readonly string[]> {
  if (isEmpty(value)) return [`${start} ${Array.isArray(value) ? "[]" : "{}"}`];
  if (Array.isArray(value)) return afterSteps(yamlLines(value, indent), (lines) => [start, ...lines]);
  if (isJsonObject(value)) return afterSteps(yamlLines(value, `${indent}  `), (lines) => [start, ...lines]);
  if (typeof value === "string" && isBlock(value))
    return [`${start} ${blockMark(value)}`, ...blockLines(value, `${indent}  `)];
  return [`${start} ${scalar(value)}`];
}

function listLines(list: readonly Json[], indent: string): Steps<readonly string[]> {
  if (list.length === 0) return [`${indent}[]`];
  return flatMapSteps(list, (item) => {
    if (typeof item === "string" && isBlock(item)) {
      return [`${indent}- ${blockMark(item)}`, ...blockLines(item, `${indent}  `)];
    }
    const lines = yamlLines(item, `${indent}  `);
    return afterSteps(lines, ([first = "", ...others]) => [`${indent}- ${first.trimStart()}`, ...others]);
  });
}

const isEmpty = (value: Json): boolean =>
  Array.isArray(value) ? value.length === 0 : isJsonObject(value) && Object.keys(value).length === 0;

/** Several lines, none of which starts with a space: those would need an indentation indicator. */
const isBlock = (text: string): boolean => /\n./s.test(text) && !/(^|\n)\s/.test(text);

const blockMark = (text: string): string => (text.endsWith("\n") ? "|" : "|-");

const blockLines = (text: string, indent: string): readonly string[] =>
  visibleLines(text.endsWith("\n") ? text.slice(0, -1) : text)
    .split("\n")
    .map((line) => (line === "" ? "" : `${indent}${line}`));

function scalar(value: Json): string {
  if (typeof value !== "string") return JSON.stringify(value);
  if (plain.test(value) && !yamlKeywords.has(value.toLowerCase()) && !value.endsWith(":")) return value;
  return visible(JSON.stringify(value));
}
