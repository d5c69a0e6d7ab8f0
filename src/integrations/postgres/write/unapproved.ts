// Finds what a transaction did beyond its plan and its count: DDL by a function, a trigger or a foreign table.
// The executor has just planned again, but a migration may have ended while this transaction waited for its locks.

import type { SqlInput } from "../../../core/records/sql.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Counts } from "./count.ts";
import type { Transaction } from "./transaction.ts";

const locksQuery = `SELECT c.oid, relname, format('%I.%I', nspname, relname), relkind = 'f', mode = 'AccessExclusiveLock',
  quote_ident(tgname), tgtype
FROM pg_locks l JOIN pg_class c ON c.oid = l.relation JOIN pg_namespace n ON n.oid = relnamespace
  LEFT JOIN pg_trigger t ON tgrelid = c.oid AND NOT tgisinternal AND tgenabled IN ('O', 'A')
    AND (SELECT pronamespace FROM pg_proc p WHERE p.oid = tgfoid) <> 'pg_catalog'::regnamespace
WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode IN ('RowExclusiveLock', 'AccessExclusiveLock')
  AND relkind IN ('r', 'p', 'v', 'm', 'f') ORDER BY 3, 6`;

/** The bits of `tgtype`, from catalog/pg_trigger.h. */
const events = [
  { bit: 4, operation: "insert", count: "inserted" },
  { bit: 8, operation: "delete", count: "deleted" },
  { bit: 16, operation: "update", count: "updated" },
] as const;

interface Done {
  readonly sql: SqlInput;
  readonly statements: readonly SqlStatement[];
  readonly counts: Counts;
}

/** Returns null also for DDL, TRUNCATE, DO and CALL: their approvers were told that nothing bounds them. */
export async function findUnapproved(transaction: Transaction, done: Done): Promise<RollbackCause | null> {
  const { sql, statements, counts } = done;
  if (statements.some(({ kind, uncountable }) => kind === "ddl" || uncountable !== null)) return null;
  const locks = await readLocks(transaction);
  const tables = (chosen: readonly Lock[]) => [...new Set(chosen.map(({ table }) => table))];
  // TRUNCATE gives its table a new file, and so changes pg_class.
  if ([...counts.values()].some(({ isCatalog }) => isCatalog))
    return { kind: "ddl", names: tables(locks.filter(({ isExclusive }) => isExclusive)) };
  const foreign = tables(locks.filter(({ isForeign }) => isForeign));
  if (foreign.length > 0 && !sql.tables.some(({ isForeign }) => isForeign))
    return { kind: "foreign-table", names: foreign };
  // Code that was approved unseen may reach any table, with its triggers.
  if ((sql.hiddenCode ?? []).length > 0) return null;
  const triggers = locks.filter((lock) => mayHaveFired(lock, done)).map((lock) => `${lock.trigger} on ${lock.table}`);
  return triggers.length === 0 ? null : { kind: "trigger", names: [...new Set(triggers)] };
}

type Lock = Awaited<ReturnType<typeof readLocks>>[number];

/** One entry for each trigger of each table that the transaction may have changed. */
async function readLocks(transaction: Transaction) {
  const { rows } = await transaction.query(locksQuery);
  return rows.map(([oid, name, table, isForeign, isExclusive, trigger, triggerType]) => ({
    oid: oid ?? "",
    name,
    table: table ?? "",
    isForeign: isForeign === "t",
    isExclusive: isExclusive === "t",
    trigger,
    triggerType: Number(triggerType ?? 0),
  }));
}

/** A view has no counts, and neither has a table whose trigger drops each row. So the statements count too. */
function mayHaveFired({ oid, name, triggerType }: Lock, { statements, counts }: Done): boolean {
  const named = statements.flatMap(({ writes }) => writes).filter(({ relation }) => relation.name === name);
  return events.some(
    ({ bit, operation, count }) =>
      (triggerType & bit) !== 0 &&
      ((counts.get(oid)?.[count] ?? 0) > 0 || named.some((write) => write.operation === operation)),
  );
}
