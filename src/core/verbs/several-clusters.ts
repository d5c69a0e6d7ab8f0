// Reads the `--cluster` of a verb that works in several clusters.

/** Accepts `all` or comma-separated names. A cluster with exactly that name takes precedence. */
export function parseClusterNames(text: string, all: readonly string[]): readonly string[] {
  if (text.toLowerCase() === "all" && !all.includes(text)) return all;
  const names = [...new Set(text.split(/[\s,]+/).filter((name) => name !== ""))];
  return names.length === 0 ? [text] : names;
}
