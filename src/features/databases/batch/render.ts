// Words the progress and the end of a write in batches. The channel gets counts, and never a key.

import type { Progress } from "../../../core/ports/clusters.ts";
import type { SqlInput } from "../../../core/records/sql.ts";
import type { BatchRest } from "../../../core/sql/batch-rest.ts";
import { type Batches, countOwnRows, type LastBatch } from "../../../core/sql/batches.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import { formatWarnings } from "../../../core/sql/notices.ts";
import { withRollbackNote } from "../../../core/sql/write.ts";
import { plural } from "../../../core/text/plural.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { formatCause, formatChanges, formatSchemaChange } from "../write/render.ts";
import type { Write, WriteResult } from "../write/run.ts";

const startsOver =
  "Requesting the statement again starts over, and changes the finished rows again if they still match.";

export interface BatchesResult extends WriteResult {
  /** If it is surely known where they stopped. */
  readonly stop?: { readonly rest: BatchRest; readonly isAtBound?: boolean };
}

export const formatCount = (count: number, noun: string): string =>
  `${count.toLocaleString("en-US")} ${plural(count, noun)}`;
const join = (...sentences: readonly string[]): string => sentences.filter((one) => one !== "").join(" ");

export function toProgress({ batches, maxRows }: SqlInput, done: Batches | null, notes: readonly string[]): Progress {
  const { count = 0, tableRows = 0, changed } = done ?? {};
  const rows = changed?.total ?? 0;
  const share = tableRows > 0 ? (count * (batches?.size ?? 0)) / tableRows : rows / (maxRows || 1);
  const percent = Math.min(99, Math.floor(share * 100));
  const far = `about ${percent}% of ${tableRows > 0 ? "the table" : "its bound"}`;
  const message = join(`${formatCount(rows, "row")} changed in ${formatCount(count, "batch")}, ${far}.`, ...notes);
  return { done: percent, total: 100, message };
}

function formatDone(sql: SqlInput, done: Batches | null): string {
  if (done === null) return "No batch was committed.";
  const warnings = formatWarnings({ warnings: done.warnings, lines: [], meanings: [] });
  return join(
    `Committed ${formatCount(done.count, "batch")}.`,
    formatChanges(done.changed, sql),
    warnings,
    ...(done.caveats ?? []),
  );
}

export function finished(sql: SqlInput, done: Batches | null, notes: readonly string[]): WriteResult {
  const none = done?.changed.total === 0 ? "Warning: check its WHERE if you expected more." : "";
  const hasWarning =
    done !== null && (done.changed.total === 0 || done.warnings > 0 || (done.caveats ?? []).length > 0);
  return { kind: "committed", message: join(formatDone(sql, done), none, ...notes), hasWarning };
}

export function stopped(sql: SqlInput, done: Batches | null, why: string): BatchesResult {
  const reason = /[.!?]$/.test(why) ? why : `${why}.`;
  if (done === null)
    return { kind: "not-committed", message: withRollbackNote(join(formatDone(sql, done), reason), sql) };

  const message = join("Partly done.", formatDone(sql, done), reason, startsOver);
  const { reached, last, ordering, changed } = done;
  if (reached === null) return { kind: "partly-committed", message };

  const rest = { reached, last, ordering, ownRows: countOwnRows(done), total: changed.total };
  return { kind: "partly-committed", message, stop: { rest } };
}

export function stoppedBy(sql: SqlInput, done: Batches | null, cause: RollbackCause): BatchesResult {
  const why = `Batch ${(done?.count ?? 0) + 1} was rolled back. ${formatBatchCause(sql, cause)}`;
  const result = stopped(sql, done, why);
  if (cause.kind === "too-many-rows" && result.stop !== undefined)
    return { ...result, stop: { ...result.stop, isAtBound: true } };
  return { ...result, ...(cause.kind === "error" && { serverText: cause.serverText }) };
}

/** What is left of a bound that was reached would stop the rest at once. */
export function withRestOffer(
  result: WriteResult,
  { request, sql, step }: Write,
  stop: BatchesResult["stop"],
): WriteResult {
  const isBoundUsed = stop?.isAtBound === true || stop?.rest.total === sql.maxRows;
  const command = `sql ${step.change.on} --continue ${request.id}${isBoundUsed ? ` --max-rows ${sql.maxRows}` : ""}`;
  return {
    ...result,
    message: join(result.message, `To request only the rest: \`/ops ${command}\``),
    offer: { label: "Request the rest", command: `${command} because ${request.id} stopped partly done` },
  };
}

function formatBatchCause(sql: SqlInput, cause: RollbackCause): string {
  if (cause.kind === "too-many-rows")
    return `With its ${formatCount(cause.changed.total, "row")}, the total would be above the bound of ${formatCount(sql.maxRows ?? 0, "row")}.`;
  if (cause.kind === "timeout")
    return `One batch may take ${formatDuration(sql.batches?.plan?.timeoutMs ?? 0)}. Use a smaller --batch.`;
  // For rows that are done, the advice to request it again is wrong.
  if (cause.kind === "schema-changed") return formatSchemaChange(cause.added);
  return formatCause(cause, sql, "It was stopped.");
}

export function unknown(sql: SqlInput, done: Batches | null, why: string): WriteResult {
  const known = done === null ? "" : `Until then: ${formatDone(sql, done)}`;
  const message = join("Outcome unknown: it may be partly done.", why, known, "Check the data.", startsOver);
  return { kind: "unknown", message };
}

export function unreachable(sql: SqlInput, done: Batches | null, why: string): WriteResult {
  if (done === null) return stopped(sql, done, why);
  return unknown(sql, done, join(why, "If it fails over, committed batches may be lost."));
}

export function inDoubt(sql: SqlInput, { before, after }: LastBatch, why: string): WriteResult {
  const rows = formatCount(after.changed.total - (before?.changed.total ?? 0), "row");
  const batch = `Batch ${after.count}, with ${rows} in transaction ${after.transaction.id}, may have committed.`;
  return unknown(sql, before, join(batch, why));
}
