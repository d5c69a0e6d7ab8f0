// Picks the singular or the plural of a noun for a count.

/** The noun alone: `pod`, `pods`, `policies`, `ingresses`. Pass `many` where the plural is irregular. */
export function plural(count: number, one: string, many?: string): string {
  if (count === 1) return one;
  return (
    many ?? (/[^aeiou]y$/.test(one) ? `${one.slice(0, -1)}ies` : `${one}${/(?:s|x|ch|sh)$/.test(one) ? "es" : "s"}`)
  );
}

/** The count with its noun: `1 pod`, `0 pods`, `2 queries`. */
export function counted(count: number, one: string, many?: string): string {
  return `${count} ${plural(count, one, many)}`;
}
