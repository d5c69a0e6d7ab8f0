// The connection on which migrations and a change of the key run, before the store is open. Both databases have one.
import type { Row, Statement, StatementResult } from "./worker-messages.ts";

export type Send = (statements: readonly Statement[]) => Promise<readonly StatementResult[]>;

export interface Session {
  readonly send: Send;
  /** All that `work` sends is committed together, or none of it. */
  readonly transact: (work: () => Promise<void>) => Promise<void>;
}

export const withinTransaction = (send: Send): Session => ({ send, transact: (work) => work() });

export interface Rewrite {
  readonly table: string;
  /** The columns of its primary key. */
  readonly keys: readonly string[];
  /** What `change` reads besides those, as a SELECT lists it. */
  readonly columns: string;
  readonly where?: string;
  /** Returns the columns to set, or null to leave the row as it is. */
  readonly change: (row: Row) => Promise<Row | null> | Row | null;
}

/** A row can have megabytes. */
const pageSize = 50;

/** Goes through a table page by page, and returns how many rows it has changed. */
export async function rewriteTable(send: Send, rewrite: Rewrite): Promise<number> {
  let changed = 0;
  for (let rows = await readPage(send, rewrite); rows.length > 0; rows = await readPage(send, rewrite, rows.at(-1))) {
    const updates: Statement[] = [];
    for (const row of rows) {
      const values = await rewrite.change(row);
      if (values !== null) updates.push(toUpdate(rewrite, row, values));
    }
    await send(updates);
    changed += updates.length;
  }
  return changed;
}

async function readPage(send: Send, { table, keys, columns, where = "1 = 1" }: Rewrite, last?: Row) {
  const after = last === undefined ? "" : `AND (${keys.join(", ")}) > (${keys.map(() => "?").join(", ")})`;
  const order = keys.join(", ");
  const sql = `SELECT ${order}, ${columns} FROM ${table} WHERE ${where} ${after} ORDER BY ${order} LIMIT ${pageSize}`;
  const [page] = await send([{ sql, params: last === undefined ? [] : keys.map((key) => last[key] ?? null) }]);
  return page?.rows ?? [];
}

function toUpdate({ table, keys }: Rewrite, row: Row, values: Row): Statement {
  const equal = (columns: readonly string[]): readonly string[] => columns.map((column) => `${column} = ?`);
  return {
    sql: `UPDATE ${table} SET ${equal(Object.keys(values)).join(", ")} WHERE ${equal(keys).join(" AND ")}`,
    params: [...Object.values(values), ...keys.map((key) => row[key] ?? null)],
    mustChange: 1,
  };
}
