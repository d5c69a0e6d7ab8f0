// Limits the regular expressions in an operator's schemas: RE2 only, a size limit each, and a total budget.
import { RE2JS } from "re2js";

const maxLength = 300;
/** Counted in RE2 instructions, each of which takes up to 1 kB. `[a-z]{1,253}` has about 500. */
const maxSize = 5_000;
const maxTotalSize = 60_000;

const notSimple = `must be a simple RE2 pattern of up to ${maxLength} characters, without lookaround or backreferences`;
const overBudget =
  "is one pattern too many: the manifest's patterns are too large in all. Use maxLength in place of counts such as {1,253}";

export const compilePattern = (pattern: string): RE2JS => RE2JS.compile(RE2JS.translateRegExp(pattern));

/** Compiles each pattern once, keeps only the verdict, and compiles nothing once the budget is spent. */
export class PatternBudget {
  readonly #problems = new Map<string, string | null>();
  #remaining = maxTotalSize;

  /** What is wrong with the first pattern that has a problem, or null. */
  check(patterns: readonly string[]): string | null {
    for (const pattern of patterns) if (!this.#problems.has(pattern)) this.#problems.set(pattern, this.#spend(pattern));
    return patterns.map((pattern) => this.#problems.get(pattern)).find((problem) => problem !== null) ?? null;
  }

  #spend(pattern: string): string | null {
    if (pattern.length > maxLength || expandedLength(pattern) > 3 * maxSize) return notSimple;
    if (this.#remaining < 0) return overBudget;
    try {
      const size = compilePattern(pattern).programSize();
      this.#remaining -= size;
      if (size > maxSize) return notSimple;
      return this.#remaining < 0 ? overBudget : null;
    } catch {
      return notSimple;
    }
  }
}

const tokens = /\\Q.*?(?:\\E|$)|\\[pPxu]\{[^}]*\}|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]?|\{(\d+)(?:,(\d*))?\}|./gs;

/** Estimates the size without compiling, because a group of 290 characters with {999} would take 300 MB to compile. */
function expandedLength(pattern: string): number {
  const outer: number[] = [];
  let [length, last] = [0, 0];
  for (const [token, min, max] of pattern.matchAll(tokens)) {
    if (token === "(") {
      outer.push(length);
      [length, last] = [0, 0];
    } else if (token === ")") [length, last] = [length + 1 + (outer.pop() ?? 0), length + 1];
    else if (min === undefined) {
      last = token.startsWith("\\Q") ? token.length : 1;
      length += last;
    } else {
      const times = Math.max(Number(max || min), 1);
      [length, last] = [length + last * (times - 1), last * times];
    }
  }
  return length;
}
