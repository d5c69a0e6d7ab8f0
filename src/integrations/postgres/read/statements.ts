// Sends the statements of a read one by one. They share its limits, and each starts with the same settings.

import { ownValues } from "../../../core/sql/bound-values.ts";
import type { ReadEnd, ReadOrder } from "../../../core/sql/database-reads.ts";
import type { SqlRows } from "../../../core/sql/output.ts";
import { collectNotices } from "../notices.ts";
import type { QueryOptions, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { type RowLimits, subtractRows } from "../row-limits.ts";

export type StatementOrder = Omit<ReadOrder, "values"> & Required<Pick<QueryOptions, "values" | "onNotice">>;

type Send = (session: Session, order: StatementOrder) => Promise<ReadEnd>;

/** It stops at an error, and at the limit on bytes. */
export async function sendEach(session: Session, order: ReadOrder, send: Send): Promise<ReadEnd> {
  const { onNotice, read } = collectNotices();
  const statements = listStatements(order);
  const earlier: SqlRows[] = [];
  let room: RowLimits = { maxRows: order.maxRows, maxBytes: order.maxBytes };
  let durationMs = 0;
  for (const [index, statement] of statements.entries()) {
    const timeoutMs = order.timeoutMs - durationMs;
    const failure = statements.length === 1 ? null : await restart(session, index, timeoutMs);
    const own = failure ?? (await send(session, { ...order, ...statement, ...room, timeoutMs, onNotice }));
    durationMs += own.durationMs;
    const end = { ...own, durationMs, notices: read() };
    if (end.kind !== "rows") return statements.length === 1 ? end : { ...end, statement: index + 1 };
    if (index === statements.length - 1 || end.result.cutBy === "bytes") return { ...end, earlier };
    earlier.push(end.result);
    room = subtractRows(room, end.result);
  }
  throw new Error("a read has no statement");
}

/** The empty lines make the place of an error that of the whole text. */
function listStatements({ statements, text, values }: ReadOrder): readonly Pick<StatementOrder, "text" | "values">[] {
  if (statements === undefined) return [{ text, values }];
  return statements.map((one) => ({
    text: "\n".repeat(one.line - 1) + one.text,
    values: ownValues(one.parameters, values),
  }));
}

/** A function may have changed the role, `search_path` or how text is read. Returns null if the statement may follow. */
async function restart(session: Session, index: number, timeoutMs: number): Promise<ReadEnd | null> {
  if (timeoutMs <= 0) return { kind: "timeout", sqlState: null, durationMs: 0 };
  try {
    await session.query(index === 0 ? "SAVEPOINT settings" : "ROLLBACK TO settings");
    await session.query(lowerTimeout, { values: [String(timeoutMs)] });
    return null;
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    return { kind: error.kind === "aborted" ? "aborted" : "lost", sqlState: error.sqlState, durationMs: 0 };
  }
}

const lowerTimeout = `SELECT pg_catalog.set_config('statement_timeout', $1, true)
  WHERE pg_catalog.current_setting('statement_timeout')::interval > ($1 || ' ms')::interval`;
