// Finds what a transaction did beyond its plan and its count: DDL by a function, or a write to a foreign table.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { Counts } from "./count.ts";
import { findNewReach, type Write } from "./reach.ts";
import type { Transaction } from "./transaction.ts";

const locksQuery = `SELECT DISTINCT format('%I.%I', nspname, relname), relkind = 'f', mode = 'AccessExclusiveLock'
FROM pg_locks l JOIN pg_class c ON c.oid = l.relation JOIN pg_namespace n ON n.oid = relnamespace
WHERE pid = pg_backend_pid() AND locktype = 'relation' AND relkind IN ('r', 'p', 'v', 'm', 'f')
  AND (mode = 'AccessExclusiveLock' OR (mode = 'RowExclusiveLock' AND relkind = 'f')) ORDER BY 1`;

/** Returns null also for DDL, DO, CALL and a script as the owner: they may change the catalog, and `schema-changes/` checks them. */
export async function findUnapproved(
  transaction: Transaction,
  write: Write,
  counts: Counts,
): Promise<RollbackCause | null> {
  const { sql, statements } = write;
  if (statements.some(({ kind }) => kind === "ddl")) return null;
  if (sql.asOwner && sql.batches === undefined) return null;
  if (statements.some(({ uncountable }) => uncountable !== null)) return findNewReach(transaction, write);
  const { rows } = await transaction.query(locksQuery);
  const locks = rows.map(([table, foreign, exclusive]) => ({
    table: table ?? "",
    isForeign: foreign === "t",
    isExclusive: exclusive === "t",
  }));
  const tables = (chosen: typeof locks) => chosen.map(({ table }) => table);
  // TRUNCATE gives its table a new file, and so changes pg_class.
  if ([...counts.values()].some(({ isCatalog }) => isCatalog))
    return { kind: "ddl", names: tables(locks.filter(({ isExclusive }) => isExclusive)) };
  const foreign = tables(locks.filter(({ isForeign }) => isForeign));
  if (foreign.length > 0 && !sql.tables.some(({ isForeign }) => isForeign))
    return { kind: "foreign-table", names: foreign };
  return findNewReach(transaction, write);
}
