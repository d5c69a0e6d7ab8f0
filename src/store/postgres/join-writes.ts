// Joins a transaction's consecutive writes into one PostgreSQL statement, which costs both sides less than several.
import type { Statement } from "../worker-messages.ts";

const maxParts = 12;
/** Each combination is planned once and then stays on the connection. Further ones are sent as their parts. */
const maxCombinations = 100;
const combinations = new Set<string>();

/** The result has the same effect as the statements in their order, and fails if any of them would. */
export function joinWrites(statements: readonly Statement[]): readonly Statement[] {
  const groups: Statement[][] = [];
  for (const statement of statements) {
    const group = groups.at(-1);
    if (group !== undefined && canJoin(group, statement)) group.push(statement);
    else groups.push([statement]);
  }
  return groups.flatMap((group) => (group.length === 1 ? group : joinGroup(group)));
}

/** All parts of a statement see the rows as they were before it, so none may need what an earlier one writes. */
function canJoin(group: readonly Statement[], { writes, reads = writes }: Statement): boolean {
  if (writes === undefined || reads === undefined || group.length === maxParts) return false;
  return group.every(
    (prior) => prior.writes !== undefined && !overlap(prior.writes, writes) && !overlap(prior.writes, reads),
  );
}

function overlap(a: string, b: string): boolean {
  return a === b || a.startsWith(`${b}/`) || b.startsWith(`${a}/`);
}

/** The statement returns one row if every part changed the rows that it must, and otherwise none. */
function joinGroup(group: readonly Statement[]): readonly Statement[] {
  const parts = group.map(({ sql }, index) => `write${index} AS (${sql} RETURNING 1)`);
  const checks = group.flatMap(({ mustChange }, index) =>
    mustChange === undefined ? [] : `(SELECT COUNT(*) FROM write${index}) = ${mustChange}`,
  );
  const sql = `WITH ${parts.join(", ")} SELECT 1 WHERE ${["true", ...checks].join(" AND ")}`;
  if (combinations.size < maxCombinations) combinations.add(sql);
  return combinations.has(sql) ? [{ sql, params: group.flatMap(({ params }) => params), mustChange: 1 }] : group;
}
