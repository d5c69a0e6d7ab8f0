// Reads the tag with which a server answers a statement.

/** The rows that a tag such as `INSERT 0 3` reports as changed. null for a statement of another kind. */
export function changedByTag(tag: string): number | null {
  const [, rows] = /^(?:INSERT \d+|UPDATE|DELETE|MERGE) (\d+)$/.exec(tag) ?? [];
  return rows === undefined ? null : Number(rows);
}
