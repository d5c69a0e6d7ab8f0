// Counts the rows that still match a statement after its last batch.

import { isRefusal } from "../../../core/refusal.ts";
import type { CountJob, MatchingRows } from "../../../core/sql/database-batches.ts";
import { inspect } from "../inspect/inspect.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { sqlParser } from "../statements/index.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";
import { type Matching, readMatching } from "./matching.ts";
import { type BoundSql, rangeCondition } from "./range.ts";

const noAnswer: MatchingRows = { kind: "no-answer" };

export async function countMatching(connector: Connector, job: CountJob): Promise<MatchingRows> {
  const { requestId, sql, plan, signal } = job;
  const statements = await sqlParser.readStatements(sql.text, { entry: connector.entry });
  const matching = isRefusal(statements) ? null : readMatching(statements[0]?.text ?? "");
  if (matching === null) return noAnswer;

  const obstacle = sql.hiddenCode === undefined ? null : await findCode(connector, job, matching);
  if (obstacle !== null) return obstacle;

  const options = {
    login: "write",
    isLong: true,
    withinMs: plan.timeoutMs + ownStatementMs,
    requestId,
    signal,
  } as const;
  const lockTimeoutMs = sql.lockTimeoutMs ?? connector.entry.limits.write.lockTimeoutMs;
  try {
    const found = await connector.withSession(options, (session) =>
      count(session, { ...job, lockTimeoutMs }, matching),
    );
    return isRefusal(found) ? noAnswer : found;
  } catch (error) {
    if (error instanceof QueryError) return noAnswer;
    throw error;
  }
}

/** The count runs neither the triggers nor the SET of the statement, so most of its code is no obstacle. */
async function findCode(connector: Connector, job: CountJob, matching: Matching): Promise<MatchingRows | null> {
  const text = `${matching.prefix}SELECT 1 ${matching.source}`;
  const statements = await sqlParser.readStatements(text, { entry: connector.entry });
  if (isRefusal(statements)) return noAnswer;

  const found = await inspect(connector, {
    login: "write",
    text,
    statements,
    session: job.sql,
    requestId: job.requestId,
  });
  if (isRefusal(found)) return noAnswer;
  return found.hiddenCode.length > 0 ? { kind: "runs-code" } : null;
}

async function count(
  session: Session,
  job: CountJob & { readonly lockTimeoutMs: number },
  matching: Matching,
): Promise<MatchingRows> {
  // It may not have the last batches yet.
  if (session.isStandby) return noAnswer;

  const transaction = new Transaction(session, { ...job, idleLimitMs: ownStatementMs });
  await transaction.begin();
  await transaction.query("SET TRANSACTION READ ONLY");

  const { text, values } = buildQuery(job, matching);
  const { rows } = await transaction.queryAsLogin(text, { values, withinMs: job.plan.timeoutMs });
  await transaction.query("ROLLBACK");

  const [all, inRange] = rows[0] ?? [];
  const { testsSetColumn } = matching;
  return { kind: "counted", rows: Number(all), aboveLast: Number(all) - Number(inRange), testsSetColumn };
}

function buildQuery({ plan, last }: CountJob, { prefix, source, alias }: Matching): BoundSql {
  const wasEmpty = last.length === 0;
  const inRange = wasEmpty
    ? { text: "false", values: [] }
    : rangeCondition({ ...plan, table: alias }, { after: null, upTo: last });
  const counts = `pg_catalog.count(*), pg_catalog.count(*) FILTER (WHERE ${inRange.text})`;
  return { text: `${prefix}SELECT ${counts} ${source}`, values: inRange.values };
}
