// Parses JSON strictly (I-JSON, RFC 7493), so that people approve the same values that the caller's parser reads.

import type { Json } from "../../../core/json/json.ts";
import { jsonLimits, readJson } from "../../../core/json/read-json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { visible } from "../../../core/text/visible.ts";

/** The value is wrapped, because untrusted JSON could be mistaken for a refusal. */
export interface ParsedJson {
  readonly value: Json;
}

/** Matches the tokens of valid JSON: a string (with its colon if it is a key), a number, or a bracket. */
const tokens = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|(-?\d[\d.eE+-]*)|[{}[\]]/g;

/** `subject` is “The body” or a file's name. */
export function readStrictJson(written: string, subject: string, maxDepth: number): ParsedJson | Refusal {
  const text = written.replace(/^\uFEFF/, "");
  if (text.includes("\uFFFD") || text.includes("\0"))
    return refuseJson(`${subject} is not UTF-8.`, "Send it as UTF-8. Write a real U+FFFD as \\ufffd.");
  const read = readJson(text, { ...jsonLimits.usual, maxDepth });
  if (read.kind === "json") return checkAmbiguous(text, subject) ?? { value: read.value };
  if (read.kind === "over-limit")
    return refuseJson(
      `${subject} ${read.problem}.`,
      read.limit === "depth" ? "Send a flatter form." : "Send fewer values.",
    );
  return refuseJson(
    `${subject} is not JSON${read.position === undefined ? "" : `: see ${read.position}`}.`,
    "Send one JSON object.",
  );
}

function checkAmbiguous(text: string, subject: string): Refusal | null {
  const open: Set<string>[] = [];
  for (const [token, quoted, colon, number] of text.matchAll(tokens)) {
    if (token === "{" || token === "[") open.push(new Set());
    if (token === "}" || token === "]") open.pop();
    if (number !== undefined && !isExact(number))
      return refuseJson(
        `${subject} has the number ${displayValue(number)}, which JSON readers round.`,
        "Send it as a string.",
      );
    if (quoted === undefined) continue;
    const parsed = JSON.parse(quoted) as string;
    if (!parsed.isWellFormed())
      return refuseJson(`${subject} has half of a surrogate pair in a string.`, "Send whole characters.");
    if (colon === undefined) continue;
    if (open.at(-1)?.has(parsed))
      return refuseJson(`${subject} has the key “${displayValue(parsed)}” twice.`, "Send each key once.");
    open.at(-1)?.add(parsed);
  }
  return null;
}

/** Whether a double keeps its digits: `1.50` and `1e3` are kept, `9007199254740993` and `1e-999` are not. */
function isExact(written: string): boolean {
  const digits = (text: string) => /[1-9](?:\d*[1-9])?/.exec(text.replace(/[eE].*|\./g, ""))?.[0];
  const value = Number(written);
  return Number.isFinite(value) && digits(String(value)) === digits(written);
}

/** Formats a value for a refusal. A long one may be a credential, and a part of it would escape redaction. */
export function displayValue(text: string): string {
  return text.length > 100 ? `(${text.length} characters)` : visible(text);
}

export const refuseJson = (message: string, hint: string): Refusal => refuse("bad-argument", message, hint);
