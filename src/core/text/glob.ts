// Matches names against `*` patterns in linear time, without regular expressions.

/** Whether the value matches the pattern, in which each `*` matches any text, even none. Case-sensitive. */
export function matchesWildcard(pattern: string, value: string): boolean {
  if (!pattern.includes("*")) return pattern === value;
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop() ?? "";
  if (!value.startsWith(first) || value.length < first.length + last.length || !value.endsWith(last)) return false;
  let from = first.length;
  const end = value.length - last.length;
  for (const part of parts) {
    const found = value.indexOf(part, from);
    if (found < 0 || found + part.length > end) return false;
    from = found + part.length;
  }
  return true;
}

export function matchesAnyWildcard(patterns: readonly string[], value: string): boolean {
  return patterns.some((pattern) => matchesWildcard(pattern, value));
}

/** Whether every value that matches `inner` also matches `outer`. False if that is not easy to prove. */
export function wildcardCovers(outer: string, inner: string): boolean {
  if (outer === inner || outer === "*") return true;
  return inner.includes("*") ? prefixCovers(outer, inner) : matchesWildcard(outer, inner);
}

function prefixCovers(outer: string, inner: string): boolean {
  const isPrefix = (pattern: string) => pattern.endsWith("*") && pattern.indexOf("*") === pattern.length - 1;
  return isPrefix(outer) && isPrefix(inner) && inner.slice(0, -1).startsWith(outer.slice(0, -1));
}
