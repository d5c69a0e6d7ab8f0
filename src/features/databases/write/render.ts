// Words the end of a write for the channel: counts, durations, and the names of tables and errors, but no value.

import type { SqlInput } from "../../../core/records/sql.ts";
import type { ChangedRows, RollbackCause, TableCount } from "../../../core/sql/database-writes.ts";
import { maySeeMessages } from "../../../core/sql/notices.ts";
import type { SchemaReport } from "../../../core/sql/schema-changes.ts";
import { formatSqlState } from "../../../core/sql/states.ts";
import type { SqlTransaction } from "../../../core/sql/transaction.ts";
import { withRollbackNote } from "../../../core/sql/write.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { plural } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { formatBlockCascade, formatSkippedIndexes, formatUnnamedCascade, listSchemaChanges } from "./schema-changes.ts";

const maxNames = 10;
const notReplicated = "Warning: the synchronous standby may not have it yet, and until then a failover can lose it.";

const formatNumber = (number: number): string => number.toLocaleString("en-US");
const formatRows = (rows: number): string => `${formatNumber(rows)} ${plural(rows, "row")}`;
const formatNames = (names: readonly string[]): string => visible(formatList(names, maxNames));
const formatTook = (ms: number): string => (ms < 1_000 ? "less than a second" : formatDuration(ms));

function formatTable(count: TableCount): string {
  const operations = (["inserted", "updated", "deleted"] as const).filter((operation) => count[operation] > 0);
  return `${count.table} (${operations.map((one) => `${formatNumber(count[one])} ${one}`).join(", ")})`;
}

function formatTables({ tables }: ChangedRows): string {
  return tables.length === 0 ? "" : ` in ${formatNames(tables.map(formatTable))}`;
}

export function formatChanges(changed: ChangedRows, { countable }: SqlInput): string {
  if (countable) return `It changed ${formatRows(changed.total)}${formatTables(changed)}.`;
  const counted = changed.total === 0 ? "" : `It changed ${formatRows(changed.total)}${formatTables(changed)}. `;
  return `${counted}Not all of its effect can be counted.`;
}

/** The comparison covers all of plain DDL, but not what a write or code does beside it. */
export function formatAllChanges(changed: ChangedRows, sql: SqlInput, schema: SchemaReport | undefined): string {
  if (schema === undefined) return formatChanges(changed, sql);
  const isPlainDdl = changed.total === 0 && sql.otherKinds === undefined && sql.hiddenCode === undefined;
  const sentences = listSchemaChanges(schema);
  return (isPlainDdl && sentences.length > 0 ? sentences : [...sentences, formatChanges(changed, sql)]).join(" ");
}

/** Without a duration, the bot has asked the database. */
export function formatCommitted({ id, changes, awaitsStandby }: SqlTransaction, tookMs: number | null): string {
  if (tookMs !== null) return `Committed after ${formatTook(tookMs)}. ${changes}`;
  const confirmed = `Committed: the answer was lost, but the database confirms transaction ${id}. ${changes}`;
  return awaitsStandby ? `${confirmed} ${notReplicated}` : confirmed;
}

/** A server warns at COMMIT if its wait for the standby was cancelled. */
export function formatCommitWarning({ awaitsStandby }: Pick<SqlTransaction, "awaitsStandby">): string {
  return awaitsStandby ? notReplicated : "Warning: the database sent a warning at the commit.";
}

export function formatRolledBack(why: string, sql: SqlInput, tookMs: number | null): string {
  return withRollbackNote(`Rolled back${tookMs === null ? "" : ` after ${formatTook(tookMs)}`}. ${why}`, sql);
}

const unknownAdvice = "It is not run again. Check the data before you request it again.";

export function formatUnknown({ id }: SqlTransaction, why: string): string {
  return `Outcome unknown: transaction ${id} may have committed. ${why} ${unknownAdvice}`;
}

export function formatForeignUnknown({ id }: SqlTransaction): string {
  const why = "but the server of a foreign table may have committed its part";
  return `Outcome unknown: transaction ${id} was rolled back in this database, ${why}. ${unknownAdvice}`;
}

export function formatSchemaChange(added: readonly string[]): string {
  const what =
    added.length === 0 ? "A function, trigger, rule, view or policy differs" : `It reaches more: ${formatNames(added)}`;
  return `The schema has changed since the approval. ${what}.`;
}

export function formatCause(cause: RollbackCause, sql: SqlInput, stopped: string): string {
  const asBlock = "To allow that, request it in a DO block, which is approved as DDL.";
  switch (cause.kind) {
    case "too-few-rows":
    case "too-many-rows": {
      const bound = formatRows(sql.maxRows ?? 0);
      const approved = sql.isExact ? `Exactly ${bound} must change` : `At most ${bound} may change`;
      return `${approved}, but it changed ${formatRows(cause.changed.total)}${formatTables(cause.changed)}.`;
    }
    case "ddl": {
      const on = cause.names.length === 0 ? "" : ` on ${formatNames(cause.names)}`;
      return `A function or a trigger ran TRUNCATE or DDL${on}, or changed a large object. ${asBlock}`;
    }
    case "foreign-table":
      return `It wrote to the foreign table ${formatNames(cause.names)}, which the card did not show. ${asBlock}`;
    case "cascade":
      return formatUnnamedCascade(cause.names);
    case "block-cascade":
      return formatBlockCascade(cause.names);
    case "invalid-index":
      return formatSkippedIndexes(cause.names);
    case "schema-changed":
      return `${formatSchemaChange(cause.added)} Request it again.`;
    case "error":
      return formatError(cause, sql) + formatBlockRights(cause.sqlState, sql);
    case "not-counted":
      return "The setting track_counts is off, so the database counts no changed rows. An admin can turn it on.";
    case "timeout":
      return `The database did not finish in time. The request's limit is ${formatDuration(sql.timeoutMs)}.`;
    case "lost":
      return "The connection to the database was lost.";
    case "stopped":
      return stopped;
    case "refused":
    case "row-security":
      return cause.message;
  }
}

function formatError({ sqlState, line, isWithheld }: Extract<RollbackCause, { kind: "error" }>, sql: SqlInput): string {
  const subject = line === null ? "It" : sql.text.includes("\n") ? `The statement at line ${line}` : "A statement";
  const locked = sqlState === "55P03" ? " Another session held a lock that it needs." : "";
  const where =
    maySeeMessages(sql) && !isWithheld
      ? "Only the requester gets the database's message."
      : "Nobody gets the database's message, since it may quote rows.";
  return `${subject} failed with ${formatSqlState(sqlState)}.${locked} ${where}`;
}

function formatBlockRights(sqlState: string | null, { hiddenCode = [], asOwner }: SqlInput): string {
  const mayLackRight = sqlState === "42501" && hiddenCode.includes("DO block") && !asOwner;
  return mayLackRight ? " Without --as-owner, a DO block has only the rights of the bot's login." : "";
}
