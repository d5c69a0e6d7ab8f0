// Runs batch after batch on one connection. Each is a write with all its guards, bounded by what is left of the total.

import { isRefusal } from "../../../core/refusal.ts";
import type { BatchEnd, BatchJob } from "../../../core/sql/database-batches.ts";
import type { Connector, Session } from "../port.ts";
import { sqlParser } from "../statements/index.ts";
import { Batch, type BatchRun, type Position } from "./batch.ts";
import { readBatchStatement } from "./statement.ts";

/** The caller keeps the time limit by its signal, which must come first. */
const marginMs = 60_000;

export async function runBatches(connector: Connector, job: BatchJob): Promise<BatchEnd> {
  const { requestId, sql, signal } = job;
  const statements = await sqlParser.readStatements(sql.text, { entry: connector.entry });
  if (isRefusal(statements)) return refused(statements.message);
  const [statement, ...others] = statements;
  if (statement === undefined || others.length > 0) return refused("Only one statement can run in batches.");
  const parts = readBatchStatement(statement);
  if (isRefusal(parts)) return refused(parts.message);
  const options = { login: "write", isLong: true, withinMs: sql.timeoutMs + marginMs, requestId, signal } as const;
  const end = await connector.withSession(options, (session) => runAll(session, { connector, job, statement, parts }));
  return isRefusal(end) ? { kind: "unreachable", message: end.message } : end;
}

async function runAll(session: Session, run: BatchRun): Promise<BatchEnd> {
  let position: Position = { done: run.job.done, schema: null };
  while (position.done?.reached !== null) {
    const end = await new Batch(run, position).run(session);
    if (end.kind !== "committed") return end;
    position = end;
    await run.job.afterCommit(end.done);
  }
  return { kind: "finished" };
}

const refused = (message: string): BatchEnd => ({ kind: "rolled-back", cause: { kind: "refused", message } });
