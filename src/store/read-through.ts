// Reads one row in a transaction, from its row cache if it is there.
import type { Transaction } from "./backend.ts";
import type { CachedTable } from "./row-cache.ts";
import type { Row, Statement } from "./worker-messages.ts";

export async function readThrough(
  transaction: Transaction,
  { table, id, query }: { readonly table: CachedTable; readonly id: string; readonly query: Statement },
): Promise<Row | null> {
  const { rows } = transaction;
  if (rows.get(table, id) === undefined) rows.read(table, id, (await transaction.ask(query)).rows[0] ?? null);
  return rows.get(table, id) ?? null;
}
