// Matches the patterns of a query with RE2, for the fake Prometheus.
// People type them in the demo, so they never reach the native engine.
import { RE2JS } from "re2js";

/** A query uses each of its few patterns for every series and step. */
const compiled = new Map<string, RE2JS>();
const maxCached = 100;

/** Its first group, or "" without one; null unless it matches the whole text. Throws for what is no pattern. */
export function matchOf(pattern: string, text: string): string | null {
  const known = compiled.get(pattern) ?? RE2JS.compile(pattern);
  if (compiled.size >= maxCached) compiled.clear();
  compiled.set(pattern, known);
  const matcher = known.matcher(text);
  if (!matcher.matches()) return null;
  return matcher.groupCount() === 0 ? "" : (matcher.group(1) ?? "");
}
