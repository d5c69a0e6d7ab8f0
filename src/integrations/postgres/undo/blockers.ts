// Finds the rows that would make an undo roll back, in a read-only transaction. The undo's own checks still decide.

import { isRefusal } from "../../../core/refusal.ts";
import type { ChangedTable, UndoBlocker } from "../../../core/sql/saved-rows.ts";
import type { SqlSession } from "../../../core/sql/session.ts";
import type { Connector } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";
import { findAltered, readTablesByName } from "./catalog.ts";
import { findChanged, readPresentRows } from "./compare.ts";
import { readConstraints } from "./constraints.ts";
import { listStamps } from "./obstacles.ts";
import { findViolations } from "./violations.ts";

export async function findBlockers(
  connector: Connector,
  tables: readonly ChangedTable[],
  planned: SqlSession,
): Promise<readonly UndoBlocker[] | null> {
  const { lockTimeoutMs } = connector.entry.limits.write;
  const sql: SqlSession = { ...planned, isolation: "REPEATABLE READ" };

  try {
    const found = await connector.withSession({ login: "write", withinMs: ownStatementMs }, async (session) => {
      const transaction = new Transaction(session, {
        requestId: "plan",
        lockTimeoutMs,
        idleLimitMs: ownStatementMs,
        sql,
      });
      await transaction.begin();
      await transaction.query("SET TRANSACTION READ ONLY");

      const isAltered = (await findAltered(transaction.session, tables)) !== null;
      const blockers = isAltered ? null : await listBlockers(transaction, tables);
      await transaction.query("ROLLBACK");
      return blockers;
    });
    return isRefusal(found) ? null : found;
  } catch (error) {
    if (error instanceof QueryError) return null;
    throw error;
  }
}

async function listBlockers(
  transaction: Transaction,
  tables: readonly ChangedTable[],
): Promise<readonly UndoBlocker[]> {
  const catalog = await readTablesByName(transaction.session, tables);
  const blockers: UndoBlocker[] = [];

  for (const table of tables) {
    const now = catalog.get(table.name);
    const constraints = now === undefined ? [] : await readConstraints(transaction.session, now.id);

    const changed = findChanged(table, await readPresentRows(transaction, table), listStamps(now));
    blockers.push({ kind: "changed", table: table.name, rows: changed });

    for (const constraint of constraints) {
      const rejected = await findViolations(transaction, { constraint, table, tables });
      const rows = rejected.filter((at) => !changed.includes(at));
      blockers.push({ kind: constraint.kind, constraint: constraint.name, table: table.name, rows });
    }
    await transaction.useCatalog();
  }

  return blockers.filter(({ rows }) => rows.length > 0);
}
