// Sends the statements of a write one by one, under one time limit, and then fires what they deferred.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { ownValues } from "../../../core/sql/bound-values.ts";
import type { RollbackCause, WriteJob } from "../../../core/sql/database-writes.ts";
import { type HiddenColumn, listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import type { SqlRows } from "../../../core/sql/output.ts";
import { formatFiltered, needsAllRows } from "../../../core/sql/row-security.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { ColumnGuard } from "../columns/guard.ts";
import { traceSources } from "../columns/sources.ts";
import { QueryError } from "../query-error.ts";
import { type RowLimits, subtractRows } from "../row-limits.ts";
import { formatServerError } from "../server-error.ts";
import type { Counts } from "./count.ts";
import { watchFilling } from "./filled.ts";
import type { Reporter } from "./report.ts";
import { shareTemporaryTable } from "./temporary.ts";
import type { Transaction } from "./transaction.ts";

export interface Script extends Pick<WriteJob, "sql" | "clock"> {
  readonly statements: readonly SqlStatement[];
  /** For returned rows, where the plan has none. */
  readonly limits: RowLimits;
  readonly entry: DatabaseEntry;
  readonly reporter: Reporter;
  readonly guard: ColumnGuard;
  readonly send: Transaction["queryAsLogin"];
}

export interface Ran {
  readonly kind: "ran";
  readonly tags: readonly string[];
  readonly returned: readonly SqlRows[];
  /** For each statement, the rows that don't count. */
  readonly filled: readonly Counts[];
}

const fireDeferred = { text: "SET CONSTRAINTS ALL IMMEDIATE", line: null, parameters: [] };

export async function runStatements(transaction: Transaction, script: Script): Promise<Ran | RollbackCause> {
  const { sql, clock, statements, limits, entry, reporter } = script;
  const hidden = listHiddenColumns(entry);
  const endsAt = clock.now() + sql.timeoutMs;
  const mayReturn = sql.otherKinds?.includes("read") === true;
  const maxRows = mayReturn ? (sql.maxReturnedRows ?? sql.maxRows ?? limits.maxRows) : 0;
  let room = { maxRows, maxBytes: sql.maxBytes ?? limits.maxBytes };
  const tags: string[] = [];
  const returned: SqlRows[] = [];
  const filled: Counts[] = [];
  for (const statement of [...statements, undefined]) {
    const { text, line, parameters } = statement ?? fireDeferred;
    const withinMs = endsAt - clock.now();
    if (withinMs <= 0) return { kind: "timeout" };
    const values = ownValues(parameters, sql.values);
    const shown = statement === undefined ? null : await script.guard.check(transaction, statement, values);
    if (shown !== null) return shown;
    const findFilled = await watchFilling(transaction, statement);
    try {
      const withSources = mayReturn ? await traceSources(transaction.session, text, { entry, values }) : null;
      const { tag, ...rows } = await script.send(text, {
        ...room,
        statement,
        values,
        withinMs,
        beyondLimit: "skip",
        onNotice: reporter.onNotice,
      });
      const switched = await checkRowSecurity(transaction, sql);
      if (switched !== null) return switched;
      tags.push(tag);
      if (line !== null) reporter.addStatement(line, tag);
      filled.push(await findFilled(tag));
      await shareTemporaryTable(transaction, statement, sql);
      if (withSources && rows.columns.length > 0) returned.push({ ...rows, columns: withSources(rows.columns) });
      room = subtractRows(room, rows);
    } catch (error) {
      return toCause(error, line === null ? undefined : { text, line, prefix: transaction.comment, hidden });
    }
  }
  return { kind: "ran", tags, returned, filled };
}

/** Call it after each statement. The setting is the session's, so code can change it. */
async function checkRowSecurity(transaction: Transaction, sql: Script["sql"]): Promise<RollbackCause | null> {
  if (sql.hiddenCode === undefined || !needsAllRows(sql)) return null;

  const { rows } = await transaction.query("SHOW row_security");
  if (rows[0]?.[0] !== "on") return null;
  return { kind: "row-security", message: "Its code turned row_security on, so it might see only some of the rows." };
}

interface Sent extends Pick<SqlStatement, "text" | "line"> {
  readonly prefix: string;
  readonly hidden: readonly HiddenColumn[];
}

/** Throws anything but a `QueryError` again. `sent` is absent for the bot's own statements. */
export function toCause(error: unknown, sent?: Sent): RollbackCause {
  if (!(error instanceof QueryError)) throw error;
  if (error.kind === "too-large") return { kind: "refused", message: "It changed too many tables to count them." };
  if (error.kind !== "server") return { kind: error.kind === "aborted" ? "stopped" : error.kind };
  if (error.filteredTable !== undefined)
    return { kind: "row-security", message: formatFiltered(error.filteredTable, sent?.line ?? null) };
  const serverText = formatServerError(error, sent?.text ?? "", sent?.prefix.length ?? Infinity, sent?.hidden) ?? "";
  const cause = { kind: "error", sqlState: error.sqlState, line: sent?.line ?? null, serverText } as const;
  return error.serverMessage()?.isWithheld ? { ...cause, isWithheld: true } : cause;
}
