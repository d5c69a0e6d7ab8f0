// Picks the singular or the plural of a noun for a count.

/** The noun alone: `pod`, `pods`, `policies`, `ingresses`. Pass `many` where the plural is irregular. */
export function plural(count: number, noun: string, many?: string): string {
  if (count === 1) return noun;
  return (
    many ?? (/[^aeiou]y$/.test(noun) ? `${noun.slice(0, -1)}ies` : `${noun}${/(?:s|x|ch|sh)$/.test(noun) ? "es" : "s"}`)
  );
}

/** The count with its noun: `1 pod`, `0 pods`, `2 queries`. */
export function counted(count: number, noun: string, many?: string): string {
  return `${count} ${plural(count, noun, many)}`;
}
