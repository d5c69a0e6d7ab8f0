// Picks the singular or the plural of a noun for a count.

/** The noun alone: `pod`, `pods`. Pass `many` where adding an s is wrong. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return count === 1 ? one : many;
}

/** The count with its noun: `1 pod`, `0 pods`, `2 queries`. */
export function counted(count: number, one: string, many?: string): string {
  return `${count} ${plural(count, one, many)}`;
}
