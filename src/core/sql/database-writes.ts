// The part of a database's port that runs an approved write, and finds out whether it committed.

import type { Clock } from "../ports/clock.ts";
import type { SqlInput } from "../records/sql.ts";
import type { SqlNotices } from "./notices.ts";
import type { SqlRows } from "./output.ts";
import type { ChangedTable } from "./saved-rows.ts";
import type { SchemaReport } from "./schema-changes.ts";
import type { SqlTransaction } from "./transaction.ts";

export interface DatabaseWrites {
  /** Runs all statements in one transaction, on the writing login. It never tries again. */
  write(job: WriteJob): Promise<WriteEnd>;
  /** Changes nothing. */
  findTransaction(transaction: TransactionId, requestId: string): Promise<TransactionStatus>;
}

export type TransactionId = Omit<SqlTransaction, "changes">;

export interface WriteJob {
  readonly requestId: string;
  readonly sql: SqlInput;
  readonly clock: Pick<Clock, "now">;
  /** Cancels the running statement. */
  readonly signal: AbortSignal;
  /** The server ends the transaction if the bot is silent for this long, also during `beforeCommit`. */
  readonly idleLimitMs: number;
  /** Called before `beforeCommit`, if the plan has `savesRows`. Returns whether they are durable. */
  saveRows?(tables: readonly ChangedTable[]): Promise<boolean>;
  /** For an undo, whose text is the `statement` of these rows. */
  readonly restores?: readonly ChangedTable[];
  /** Called once, with all locks held. COMMIT is sent only after null. A text says why not. */
  beforeCommit(transaction: TransactionId, changed: ChangedRows): Promise<string | null>;
  /** Gets the counts of the statements and the server's notices so far: before `beforeCommit`, and at the end. */
  onReport?(report: WriteReport): void;
}

export interface WriteReport {
  /** Those that ran to their end. A tag is the server's answer, such as `UPDATE 3`. */
  readonly statements: readonly { readonly line: number; readonly tag: string }[];
  /** With a line for each of the statements. */
  readonly notices: SqlNotices;
  /** The bot's own warnings, which hold no value. */
  readonly caveats?: readonly string[];
  /** For DDL and blocks, once all statements have run. */
  readonly schema?: SchemaReport;
}

export interface ChangedRows {
  /** Most rows first. */
  readonly tables: readonly TableCount[];
  /** Their sum, or what the statements report if that is more: the database counts no rows of foreign tables. */
  readonly total: number;
}

export interface TableCount {
  readonly table: string;
  readonly inserted: number;
  readonly updated: number;
  readonly deleted: number;
}

export type WriteEnd =
  | { readonly kind: "not-started"; readonly message: string }
  /** COMMIT was not sent, or the server answered it with ROLLBACK. */
  | { readonly kind: "rolled-back"; readonly cause: RollbackCause }
  | { readonly kind: "committed"; readonly returned: readonly SqlRows[] }
  /** COMMIT was sent, and had an error or no answer. Only `findTransaction` can tell. */
  | { readonly kind: "in-doubt"; readonly returned: readonly SqlRows[]; readonly cause: RollbackCause };

export type RollbackCause =
  | { readonly kind: "timeout" | "stopped" | "lost" | "not-counted" }
  | { readonly kind: "refused" | "row-security"; readonly message: string }
  | { readonly kind: "too-many-rows" | "too-few-rows"; readonly changed: ChangedRows }
  /** What the plan did not show. For `ddl`, `names` has the tables that it locked against all use. */
  | { readonly kind: "ddl" | "foreign-table"; readonly names: readonly string[] }
  /** What CASCADE took beyond the plan, as far as it is known. Or the invalid indexes that the script took for built. */
  | { readonly kind: "cascade" | "invalid-index"; readonly names: readonly string[] }
  /** What the CASCADE of a DO block may have taken, as far as it is known. */
  | { readonly kind: "block-cascade"; readonly names: readonly string[] }
  /** `added` has the lines that a new card would add. It is empty if only a definition has changed. */
  | { readonly kind: "schema-changed"; readonly added: readonly string[] }
  | {
      readonly kind: "error";
      readonly sqlState: string | null;
      /** Of the statement in the text. null: after the last one, as for a deferred constraint. */
      readonly line: number | null;
      /** It may quote values, so it is for the requester alone. */
      readonly serverText: string;
      /** The server's words may quote hidden columns, so `serverText` lacks them. */
      readonly isWithheld?: true;
      /** For an undo: the lines of its `hiddenCode` whose function was running. */
      readonly raisedBy?: readonly string[];
    };

export type TransactionStatus =
  | { readonly kind: "committed" | "aborted" }
  /** It is in progress, or the server can't be asked now. */
  | { readonly kind: "ask-again"; readonly why: string }
  /** No later answer can be trusted either. */
  | { readonly kind: "unknown"; readonly why: string };
