// Reads the `--cluster` of a verb that works in several clusters.

/** `all`, or names with commas between. A cluster that is called so comes first. */
export function clusterNamesIn(text: string, all: readonly string[]): readonly string[] {
  if (text.toLowerCase() === "all" && !all.includes(text)) return all;
  const names = [...new Set(text.split(/[\s,]+/).filter((name) => name !== ""))];
  return names.length === 0 ? [text] : names;
}
