// Extracts JSON objects, as Python writes them, from a log. It takes time linear in the log's length.

import { timeSlices } from "../../../../core/async/event-loop.ts";
import { isJsonObject, type JsonObject } from "../../../../core/json/json.ts";
import { jsonLimits } from "../../../../core/json/read-json.ts";
import { readLargeJson } from "../../../../core/json/read-large-json.ts";
import { withoutColours } from "../../../../core/text/without-colours.ts";

export interface Documents {
  readonly whole: readonly JsonObject[];
  /** All other text, including anything that only began like an object. */
  readonly rest: string;
  /** The limit that kept an object from being read, or null. Completes "An object …". */
  readonly overLimit: string | null;
}

export async function findDocuments(log: string): Promise<Documents> {
  const text = withoutColours(log);
  const opening = /\{\s*"/g;
  const yieldIfDue = timeSlices();
  const whole: JsonObject[] = [];
  const rest: string[] = [];
  let overLimit: string | null = null;
  let from = 0;
  for (let found = opening.exec(text); found !== null; found = opening.exec(text)) {
    const { end, json } = await scanObject(text, found.index, yieldIfDue);
    const read = json === null ? null : await readLargeJson(json, jsonLimits.outsideSystem);
    opening.lastIndex = end;
    if (read?.kind === "over-limit") overLimit = read.problem;
    if (read?.kind !== "json" || !isJsonObject(read.value)) continue;
    whole.push(read.value);
    rest.push(text.slice(from, found.index));
    from = end;
  }
  return { whole, rest: [...rest, text.slice(from)].join("\n"), overLimit };
}

/** Python writes these for floats, but they are not valid JSON. */
const nonFiniteTokens = ["NaN", "Infinity", "-Infinity"];

/** Scans to the object's closing bracket, or to the first token that is not JSON. */
async function scanObject(
  text: string,
  start: number,
  yieldIfDue: () => Promise<void>,
): Promise<{ readonly end: number; readonly json: string | null }> {
  const tokenPattern = /[\s,:]+|[{}[\]]|true|false|null|NaN|-?Infinity|-?\d[\d.eE+-]*/y;
  let [json, copiedTo, at, depth] = ["", start, start, 0];
  for (let tokens = 0; tokens === 0 || depth > 0; tokens += 1) {
    if (tokens % 10_000 === 0) await yieldIfDue();
    tokenPattern.lastIndex = at;
    const token = text[at] === '"' ? scanString(text, at) : tokenPattern.exec(text)?.[0];
    if (token === undefined) return { end: at, json: null };
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (nonFiniteTokens.includes(token))
      [json, copiedTo] = [`${json}${text.slice(copiedTo, at)}null`, at + token.length];
    at += token.length;
  }
  return { end: at, json: json + text.slice(copiedTo, at) };
}

/** Scans by hand, because a regular expression would overflow the stack on a long string. */
function scanString(text: string, start: number): string | undefined {
  for (let at = start + 1; at < text.length && text[at] !== "\n"; at += text[at] === "\\" ? 2 : 1)
    if (text[at] === '"') return text.slice(start, at + 1);
  return undefined;
}
