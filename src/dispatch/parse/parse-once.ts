// Caches the parse results of short commands that many people repeat, such as `status`.
import type { Refusal } from "../../core/refusal.ts";
import { parse } from "./parse.ts";
import type { Parsed, Verbs } from "./parsed.ts";

const mostTexts = 500;
const longestText = 80;

/** Returns `parse` with a cache of recent short texts. That is safe: `parse` is pure, and nobody mutates its result. */
export function parsingOnce(verbs: Verbs): (text: string) => Parsed | Refusal {
  const kept = new Map<string, Parsed | Refusal>();
  return (text) => {
    const known = kept.get(text);
    if (known !== undefined) return known;
    const parsed = parse(text, verbs);
    if (text.length > longestText) return parsed;
    const [oldest] = kept.keys();
    if (kept.size >= mostTexts && oldest !== undefined) kept.delete(oldest);
    kept.set(text, parsed);
    return parsed;
  };
}
