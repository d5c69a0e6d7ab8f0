// Finds the rows that would make an undo roll back, in a read-only transaction. The undo's own checks still decide.
// It runs before any approval, so it uses the reading login, and only the columns that a read could show.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type ChangedTable, pickColumns, type UndoBlocker } from "../../../core/sql/saved-rows.ts";
import type { SqlSession } from "../../../core/sql/session.ts";
import type { Connector } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";
import { readTablesByName, type Table } from "./catalog.ts";
import { findChanged, readPresentRows } from "./compare.ts";
import { readConstraints } from "./constraints.ts";
import { listStamps } from "./obstacles.ts";
import { listReadable } from "./readable.ts";
import { findViolations } from "./violations.ts";

export async function findBlockers(
  connector: Connector,
  tables: readonly ChangedTable[],
  planned: SqlSession,
): Promise<readonly UndoBlocker[] | null> {
  const { lockTimeoutMs } = connector.entry.limits.write;
  const sql: SqlSession = { ...planned, isolation: "REPEATABLE READ" };

  try {
    const found = await connector.withSession({ login: "read", withinMs: ownStatementMs }, async (session) => {
      // It may not have the write yet.
      if (session.isStandby) return null;

      const transaction = new Transaction(session, {
        requestId: "plan",
        lockTimeoutMs,
        idleLimitMs: ownStatementMs,
        sql,
      });
      await transaction.begin();
      await transaction.query("SET TRANSACTION READ ONLY");

      const blockers = await listBlockers(transaction, tables, connector.entry);
      await transaction.query("ROLLBACK");
      return blockers;
    });
    return isRefusal(found) ? null : found;
  } catch (error) {
    if (error instanceof QueryError) return null;
    throw error;
  }
}

/** Null if it found none, and had to leave a table out. */
async function listBlockers(
  transaction: Transaction,
  saved: readonly ChangedTable[],
  entry: DatabaseEntry,
): Promise<readonly UndoBlocker[] | null> {
  const { session } = transaction;
  const catalog = await readTablesByName(session, saved);
  const readable = await listReadable(session, saved, entry);
  const tables = saved.map((table, at) => withColumns(table, readable[at] ?? [], catalog.get(table.name)));
  const checked = tables.filter(({ key, columns }) => key.every((one) => columns.some(({ name }) => name === one)));
  const blockers: UndoBlocker[] = [];

  for (const table of checked) {
    const now = catalog.get(table.name);
    const constraints = now === undefined ? [] : await readConstraints(session, now.id, entry);

    const changed = findChanged(table, await readPresentRows(transaction, table), listStamps(now));
    blockers.push({ kind: "changed", table: table.name, rows: changed });

    for (const constraint of constraints) {
      const rejected = await findViolations(transaction, { constraint, table, tables });
      const rows = rejected.filter((at) => !changed.includes(at));
      blockers.push({ kind: constraint.kind, constraint: constraint.name, table: table.name, rows });
    }
    await transaction.useCatalog();
  }

  const found = blockers.filter(({ rows }) => rows.length > 0);
  return found.length === 0 && checked.length < tables.length ? null : found;
}

/** Values are compared as text, so a column with another type is left out too. */
function withColumns(table: ChangedTable, readable: readonly string[], now: Table | undefined): ChangedTable {
  const columns = table.columns.filter(
    ({ name, type }) => readable.includes(name) && now?.columns.some((one) => one.name === name && one.type === type),
  );
  const names = columns.map(({ name }) => name);
  const pick = pickColumns(table, names);
  const rows = table.rows.map(({ before, after }) => ({ before: before && pick(before), after: after && pick(after) }));
  return { ...table, columns, rows };
}
