// Runs an approved write in batches, or continues one that another process began.
// A range is sent again only when its last transaction has surely not committed.

import { textAt } from "../../../core/json/json.ts";
import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { BatchRest } from "../../../core/sql/batch-rest.ts";
import type { Batches, LastBatch } from "../../../core/sql/batches.ts";
import type { BatchEnd } from "../../../core/sql/database-batches.ts";
import type { WriteReport } from "../../../core/sql/database-writes.ts";
import { maySeeMessages } from "../../../core/sql/notices.ts";
import { checkStillAllowed, leaseMs } from "../../../dispatch/api/execution.ts";
import { readSavedResult } from "../../../dispatch/api/output.ts";
import { findApprovedDatabase } from "../approved-database.ts";
import { readSavedWarning } from "../saved-warning.ts";
import { checkBeforeCommit } from "../write/before-commit.ts";
import { findOutcome, type Outcome } from "../write/find-outcome.ts";
import { emptyReport } from "../write/report.ts";
import type { Write, WriteResult } from "../write/run.ts";
import { finish, settle } from "./end.ts";
import { type Pace, startPace } from "./pace.ts";
import {
  type BatchesResult,
  inDoubt,
  stopped,
  stoppedBy,
  toProgress,
  unknown,
  unreachable,
  withRestOffer,
} from "./render.ts";
import { claimRest } from "./rest.ts";

const resultKinds = ["committed", "partly-committed", "not-committed", "unknown"] as const;
/** For one range. */
const retryDelaysMs = [200, 1_000, 5_000, 15_000];
/** A lock that was not free, a deadlock, a serialization failure, and a connection that a pooler or timeout ended. */
const passingStates = /^(?:55P03|40P01|40001|25P03|08...)$/;

/** Returns null if this process must leave. The next one continues. */
export async function runInBatches(write: Write): Promise<WriteResult | null> {
  const result = await startOrResume(write);
  return result === null ? null : settle(write, result);
}

async function startOrResume(write: Write): Promise<BatchesResult | null> {
  const { known } = write.step;
  if (known === undefined) return continueAfter(write, null);
  if (known.state === "unknown") return { kind: "unknown", message: known.says };
  // It had stopped for good, and its requester may have been told so.
  const saved = await readSavedResult(write.deps, write.request.id);
  const kind = resultKinds.find((one) => one === saved?.kind);
  if (kind !== undefined) return { kind, message: textAt(saved, "message"), hasWarning: readSavedWarning(saved) };
  const interrupted = stopped(write.sql, null, "The bot was interrupted. Request it again if you still need it.");
  if (known.batch === undefined) return interrupted;
  const { before, after } = known.batch;
  const outcome = await lookUp(write, known.batch);
  if (outcome === null) return null;
  if (outcome.kind === "unknown") return inDoubt(write.sql, known.batch, outcome.why);
  const done = outcome.kind === "committed" ? after : before;
  if (done === null) return interrupted;

  // The stored rest would be wrong after a further batch.
  const rest = (await write.deps.store.savedRows.get(write.request.id))?.rest;
  if (rest === undefined) return continueAfter(write, { resumedAfter: after.transaction.id, ...done });

  const { stop: _, ...result } = stopped(write.sql, done, "The bot was interrupted before it had recorded why.");
  return withRestOffer(result, write, { rest });
}

function lookUp({ deps, request, step, watch }: Write, { after }: LastBatch): Promise<Outcome | null> {
  const question = { database: step.change.on, requestId: request.id, transaction: after.transaction };
  return findOutcome(deps, question, watch.mustLeave);
}

async function continueAfter(write: Write, done: Batches | null): Promise<BatchesResult | null> {
  if (done?.reached === null) return finish(write, done, { notes: [], wasAnswerLost: true });
  const database = findApprovedDatabase(write.deps, write.step.change);
  if (isRefusal(database)) return stopped(write.sql, done, database.message);
  // The check before COMMIT would come after a statement that a halt forbids.
  const refusal = await checkStillAllowed(write.deps, { ...write.request, startBy: null });
  const why = write.request.execution?.stop ?? refusal?.message;
  if (why !== undefined) return stopped(write.sql, done, why);
  const rest = done === null ? await claimRest(write, database.entry) : undefined;
  if (isRefusal(rest)) return stopped(write.sql, done, rest.message);
  const pace = startPace(write, database);
  let kept = emptyReport.notices;
  // Keeps the messages of one batch: the last that had any, or the last that had a warning.
  const onReport = ({ notices, statements }: WriteReport): void => {
    if (notices.warnings > 0 || (kept.warnings === 0 && notices.lines.length > statements.length)) kept = notices;
  };
  const result = await runToEnd({ ...write, database, pace, rest, onReport }, done).finally(pace.end);
  if (result === null || kept.lines.length === 0 || !maySeeMessages(write.sql)) return result;
  return { ...result, notices: ["The database's messages in one of the batches:", ...kept.lines] };
}

interface Backfill extends Write {
  readonly database: Database;
  readonly pace: Pace;
  readonly rest: BatchRest | undefined;
  readonly onReport: (report: WriteReport) => void;
}

async function runToEnd(backfill: Backfill, start: Batches | null): Promise<BatchesResult | null> {
  const { deps, sql, watch, pace } = backfill;
  for (let [done, failures] = [start, 0]; ; failures += 1) {
    const attempt = await runOnOneConnection(backfill, done);
    const { end } = attempt;
    const before = done;
    done = attempt.done;
    if (end.kind === "unknown") return unknown(sql, done, end.why);
    if (end.kind === "in-doubt") {
      const outcome = await lookUp(backfill, end.batch);
      if (outcome === null) return null;
      if (outcome.kind === "unknown") return inDoubt(sql, end.batch, outcome.why);
      if (outcome.kind === "committed") done = end.batch.after;
    }
    if (end.kind === "finished" || done?.reached === null)
      return finish(backfill, done, { notes: pace.notes(), wasAnswerLost: end.kind !== "finished" });
    if (watch.mustLeave.aborted) return null;
    if (pace.signal.aborted) return stopped(sql, done, String(pace.signal.reason));
    if (done !== before) failures = 0;
    const delayMs = mayPass(end) ? retryDelaysMs[failures] : undefined;
    if (delayMs === undefined)
      return end.kind === "unreachable" ? unreachable(sql, done, end.message) : stoppedBy(sql, done, end.cause);
    await deps.clock.wait(delayMs, pace.signal);
  }
}

function mayPass(end: BatchEnd): boolean {
  if (end.kind !== "rolled-back") return true;
  const { cause } = end;
  return cause.kind === "lost" || (cause.kind === "error" && passingStates.test(cause.sqlState ?? ""));
}

async function runOnOneConnection(backfill: Backfill, start: Batches | null) {
  const { deps, request, sql, step, database, pace } = backfill;
  if (sql.batches?.plan === undefined) throw new Error(`${request.id} has no key for its batches`);
  let done = start;
  await pace.beforeBatch(done);
  const end = await database.batches.run({
    requestId: request.id,
    sql,
    plan: sql.batches.plan,
    rows: sql.batches.size,
    done,
    rest: backfill.rest,
    clock: deps.clock,
    signal: pace.signal,
    idleLimitMs: leaseMs,
    onReport: backfill.onReport,
    beforeCommit: (batch) =>
      checkBeforeCommit(deps, { ...step, request, record: { says: toProgress(sql, done, []).message, batch } }),
    async afterCommit(committed) {
      done = committed;
      if (done.reached !== null) await pace.beforeBatch(done);
    },
  });
  return { end, done };
}
