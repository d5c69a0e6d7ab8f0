// Parses the JSON `body` column of database rows.

export function parseBodies<T>(rows: readonly { readonly body: string }[]): T[] {
  return rows.map(({ body }) => JSON.parse(body) as T);
}
