// Joins writes into one PostgreSQL statement, which costs both sides less than several.
import type { Statement } from "../worker-messages.ts";

/** All see the rows as they were before, so no two may write the same row. Only the first one's `mustChange` holds. */
export function asOne(statements: readonly Statement[]): readonly Statement[] {
  const [main, ...others] = statements;
  if (main === undefined || others.length === 0) return statements;
  const sql = `WITH ${others.map((one, index) => `write${index} AS (${one.sql})`).join(", ")} ${main.sql}`;
  return [{ ...main, sql, params: [...others, main].flatMap(({ params }) => params) }];
}
