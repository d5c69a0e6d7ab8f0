// Recognizes a write in a database, and says what a rollback leaves behind.

import type { Change } from "../records/plan.ts";
import type { Request } from "../records/request.ts";
import { findSql, type SqlInput } from "../records/sql.ts";

/** Returns the SQL of a plan that writes or runs DDL, or null. */
export function findSqlWrite(changes: readonly Change[]): ReturnType<typeof findSql> {
  const sql = findSql(changes);
  return sql?.kind === "write" || sql?.kind === "ddl" ? sql : null;
}

/** Whether a write runs, and its COMMIT is surely not sent yet. */
export function isBeforeCommit({ state, plan, execution }: Request): boolean {
  const isOpen = execution?.steps.every((step) => step.state === "intended" && step.transaction === undefined);
  return state === "executing" && findSqlWrite(plan.changes) !== null && isOpen === true;
}

/** Adds the note on sequences if the SQL could have moved one. */
export function withRollbackNote(message: string, { tables, hiddenCode = [], countable }: SqlInput): string {
  const inserts = tables.some(({ operation }) => operation === "insert" || operation === "merge");
  return inserts || hiddenCode.length > 0 || !countable ? `${message} Sequences that it moved stay moved.` : message;
}
