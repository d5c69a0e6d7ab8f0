// Shortens log lines for chat, and groups them into patterns.

import { mapInSlices } from "../../../core/async/event-loop.ts";
import type { LogPattern } from "../../../core/ports/log-search.ts";

const maxLineLength = 300;

export function plainLine(text: string): string {
  const line = text.replaceAll(/[\s\p{Cc}]+/gu, " ").trim();
  return line.length <= maxLineLength
    ? line
    : `${line.slice(0, maxLineLength).toWellFormed()}… (${line.length} characters)`;
}

/** The parts that vary between lines of the same pattern. The first match wins. */
const variableParts: readonly (readonly [RegExp, string])[] = [
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/gi, "<UUID>"],
  [/\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?/g, "<TIME>"],
  [/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, "<IP>"],
  [/\b(?:0x[0-9a-f]+|(?=[a-f]*\d)(?=\d*[a-f])[0-9a-f]{7,})\b/gi, "<HEX>"],
  [/\d+(?:\.\d+)?/g, "<N>"],
];

/** Finds the most frequent patterns, for servers that can't do so themselves. */
export async function findPatterns(texts: readonly string[], max: number): Promise<readonly LogPattern[]> {
  const counts = new Map<string, number>();
  for (const text of await mapInSlices(texts, plainLine)) {
    const pattern = variableParts.reduce((line, [regex, name]) => line.replaceAll(regex, name), text);
    counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
  }
  const found = [...counts].map(([text, count]) => ({ text, count }));
  return found.toSorted((a, b) => b.count - a.count).slice(0, max);
}
