// Joins names for a sentence.

/** “a, b and c”. Of more than `max`, the last ones are only counted: “a, b and 3 more”. */
export function formatList(items: readonly string[], max = Infinity): string {
  const shown = items.length > max ? [...items.slice(0, max - 1), `${items.length - max + 1} more`] : items;
  return shown.length < 2 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}
