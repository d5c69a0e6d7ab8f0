// Compares names regardless of letter case and punctuation.

import { matchesWildcard } from "./glob.ts";

/** `Prod-EU.` and `prodeu` have the same key. Digits stay apart, since `1.10` is not `11.0`. */
export function spellingKey(name: string): string {
  return withHyphens(name).replace(/(?<!\d)-|-(?!\d)/g, "");
}

/** Whether the value does not match the pattern, but would with other letter case or punctuation. */
export function isMisspelling(pattern: string, value: string): boolean {
  if (matchesWildcard(pattern, value)) return false;
  // Beside a star, punctuation ends a word: `prod-*` is not meant for `product`.
  if (pattern.includes("*")) return matchesWildcard(withHyphens(pattern), withHyphens(value));
  const key = spellingKey(pattern);
  return key !== "" && key === spellingKey(value);
}

export function hasMisspelling(patterns: readonly string[], value: string): boolean {
  return patterns.some((pattern) => isMisspelling(pattern, value));
}

function withHyphens(name: string): string {
  const words = name.toLowerCase().split(/[^\p{L}\p{N}*]+/u);
  return words.filter((word) => word !== "").join("-");
}
