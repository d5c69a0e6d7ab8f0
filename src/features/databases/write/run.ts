// Runs the transaction of an approved write, or finds out what became of one that another process began.

import { textAt } from "../../../core/json/json.ts";
import type { Database } from "../../../core/ports/databases.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import type { Request, StepRecord } from "../../../core/records/request.ts";
import type { SqlInput } from "../../../core/records/sql.ts";
import type { RollbackCause, WriteEnd, WriteJob } from "../../../core/sql/database-writes.ts";
import type { SqlRows } from "../../../core/sql/output.ts";
import type { SqlTransaction } from "../../../core/sql/transaction.ts";
import { leaseMs } from "../../../dispatch/api/execution.ts";
import { readSavedResult } from "../../../dispatch/api/output.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { PlanStep } from "../../../dispatch/handling.ts";
import { readSavedWarning } from "../saved-warning.ts";
import { listSavedNotes, writeWithSavedRows } from "../undo/write.ts";
import { checkBeforeCommit } from "./before-commit.ts";
import { findOutcome } from "./find-outcome.ts";
import {
  formatAllChanges,
  formatCause,
  formatCommitted,
  formatCommitWarning,
  formatForeignUnknown,
  formatRolledBack,
  formatUnknown,
} from "./render.ts";
import { emptyReport, listForRequester, listWarnings } from "./report.ts";
import { listAllSchemaChanges } from "./schema-changes.ts";
import type { Watch } from "./watch.ts";

export interface Write {
  readonly deps: Deps;
  readonly request: Request;
  readonly sql: SqlInput;
  readonly step: PlanStep<EffectChange>;
  readonly watch: Watch;
}

export interface WriteResult {
  readonly kind: "committed" | "partly-committed" | "not-committed" | "unknown";
  /** For the channel. */
  readonly message: string;
  /** Whether the message of a commit has one. Unknown if an older release sent the COMMIT. */
  readonly hasWarning?: boolean | undefined;
  readonly offer?: StepRecord["offer"];
  /** These three are for the requester alone. */
  readonly returned?: readonly SqlRows[];
  readonly serverText?: string;
  readonly notices?: readonly string[];
}

/** Returns null if this process must leave before it knows the outcome. */
export async function runTransaction(write: Write, database: Database): Promise<WriteResult | null> {
  const { deps, request, sql, step, watch } = write;
  const { clock } = deps;
  let transaction: SqlTransaction | undefined;
  let report = emptyReport;
  let warningsBeforeCommit = 0;
  let hasWarning = false;
  let isSaved = false;
  const onSaved = (): void => {
    isSaved = true;
  };
  const onReport: WriteJob["onReport"] = (latest) => {
    report = latest;
  };
  const beforeCommit: WriteJob["beforeCommit"] = (id, changed) => {
    warningsBeforeCommit = report.notices.warnings;
    const saved = isSaved ? listSavedNotes(request.id, step.change.on, changed) : [];
    const warnings = listWarnings(report, changed, sql);
    hasWarning = warnings.length > 0;
    transaction = { ...id, changes: [formatAllChanges(changed, sql, report.schema), ...warnings, ...saved].join(" ") };
    const record = { says: `Committing transaction ${id.id}. ${transaction.changes}`, transaction, hasWarning };
    return checkBeforeCommit(deps, { ...step, request, record });
  };
  const startedAt = clock.now();
  // The lease is renewed after the last statement. So the server ends the transaction of a silent bot before its lease ends.
  const job = { requestId: request.id, sql, clock, signal: watch.mustStop, idleLimitMs: leaseMs, beforeCommit };
  const end = await writeWithSavedRows(deps, database, { ...job, onReport, onSaved });
  const warnedAtCommit = report.notices.warnings > warningsBeforeCommit;
  const tookMs = clock.now() - startedAt;
  const result = await toResult(write, end, { transaction, tookMs, hasWarning, warnedAtCommit });
  const schemaLines = result?.kind === "committed" && report.schema ? listAllSchemaChanges(report.schema) : [];
  const notices = [...listForRequester(report, sql), ...schemaLines];
  return result === null || notices.length === 0 ? result : { ...result, notices };
}

interface Attempt {
  readonly transaction: SqlTransaction | undefined;
  readonly tookMs: number;
  /** Before the COMMIT. */
  readonly hasWarning: boolean;
  readonly warnedAtCommit: boolean;
}

async function toResult(write: Write, end: WriteEnd, attempt: Attempt): Promise<WriteResult | null> {
  const { transaction, tookMs, hasWarning, warnedAtCommit } = attempt;
  if (end.kind === "not-started") return { kind: "not-committed", message: `Nothing was run. ${end.message}` };
  if (end.kind === "rolled-back") return rolledBack(write, end.cause, tookMs);
  if (transaction === undefined) throw new Error(`${write.request.id} sent COMMIT without its checks`);
  const { returned } = end;
  if (end.kind === "committed") {
    const warning = warnedAtCommit ? ` ${formatCommitWarning(transaction)}` : "";
    const message = formatCommitted(transaction, tookMs) + warning;
    return { kind: "committed", message, hasWarning: hasWarning || warnedAtCommit, returned };
  }
  const found = await lookUp(write, { transaction, hasWarning }, rolledBack(write, end.cause, tookMs));
  return found?.kind === "committed" ? { ...found, returned } : found;
}

/** Sends nothing. Returns null as `runTransaction` does. */
export async function findInterrupted(write: Write): Promise<WriteResult | null> {
  const { deps, request, sql, step } = write;
  if (step.known?.state === "unknown") return { kind: "unknown", message: step.known.says };
  const saved = await readSavedResult(deps, request.id);
  if (saved?.kind === "committed" || saved?.kind === "not-committed")
    return { kind: saved.kind, message: textAt(saved, "message"), hasWarning: readSavedWarning(saved) };
  const why =
    "The bot was interrupted before it committed. It is not run again: request it again if you still need it.";
  const interrupted = { kind: "not-committed", message: formatRolledBack(why, sql, null) } as const;
  // The takeover has raised the fence, so the earlier holder can no longer store an id, and so never sends COMMIT.
  if (step.known?.transaction === undefined) return interrupted;
  const { transaction, hasWarning } = step.known;
  const found = await lookUp(write, { transaction, hasWarning }, interrupted);
  const hasLostRows = found?.kind === "committed" && sql.otherKinds?.includes("read") === true;
  return hasLostRows ? { ...found, message: `${found.message} The rows that it returned are lost.` } : found;
}

interface SentCommit {
  readonly transaction: SqlTransaction;
  readonly hasWarning: boolean | undefined;
}

async function lookUp(
  write: Write,
  { transaction, hasWarning }: SentCommit,
  ifAborted: WriteResult,
): Promise<WriteResult | null> {
  const { deps, request, sql, step, watch } = write;
  const question = { database: step.change.on, requestId: request.id, transaction };
  const outcome = await findOutcome(deps, question, watch.mustLeave);
  if (outcome === null) return null;
  if (outcome.kind === "unknown") return { kind: "unknown", message: formatUnknown(transaction, outcome.why) };
  if (outcome.kind === "committed")
    return {
      kind: "committed",
      message: formatCommitted(transaction, null),
      hasWarning: transaction.awaitsStandby ?? hasWarning,
    };
  // postgres_fdw commits on the other server first, and this one can still fail after that.
  const writesForeign = sql.tables.some(({ isForeign, operation }) => isForeign && operation !== "select");
  return writesForeign ? { kind: "unknown", message: formatForeignUnknown(transaction) } : ifAborted;
}

function rolledBack({ sql, watch }: Write, cause: RollbackCause, tookMs: number): WriteResult {
  const message = formatRolledBack(formatCause(cause, sql, String(watch.mustStop.reason)), sql, tookMs);
  return { kind: "not-committed", message, ...(cause.kind === "error" && { serverText: cause.serverText }) };
}
