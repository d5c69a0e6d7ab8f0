// The port that runs maintenance in a database, and asks the catalog what became of it.

import type { Refusal } from "../refusal.ts";
import { visible } from "../text/visible.ts";
import type { RollbackCause } from "./database-writes.ts";
import type { SqlInput } from "./input.ts";
import type { MaintenanceStart } from "./maintenance.ts";
import type { SqlNotices } from "./notices.ts";
import type { SqlStatement } from "./statements.ts";

/** A channel may see each refusal. */
export interface DatabaseMaintenance {
  /** Changes nothing, and refuses what is sure to fail. `in-transaction`: at this address it runs only as ordinary DDL. */
  check(order: MaintenanceOrder): Promise<"alone" | "in-transaction" | Refusal>;
  /** For ordinary DDL: refuses an IF NOT EXISTS that an invalid index would satisfy. */
  checkOptionalIndexes(order: MaintenanceOrder, statements: readonly SqlStatement[]): Promise<Refusal | null>;
  /** Sends the statement once. After a refusal it was not sent. After any end but an answer, it may still run. */
  run(job: MaintenanceJob): Promise<MaintenanceEnd | Refusal>;
  /** Finds the request's statement, whichever process sent it. Null if it does not run. */
  find(requestId: string, action: "watch" | "cancel"): Promise<MaintenanceProgress | null | Refusal>;
  readResult(order: MaintenanceOrder, start: MaintenanceStart): Promise<MaintenanceResult | Refusal>;
}

export interface MaintenanceOrder {
  readonly requestId: string;
  readonly sql: SqlInput;
}

export interface MaintenanceJob extends MaintenanceOrder {
  /** Closes the connection, and lets the statement go on. */
  readonly leave: AbortSignal;
  /** Cancels the statement. */
  readonly signal: AbortSignal;
  /** The server ends the session if `beforeSend` takes longer. */
  readonly idleLimitMs: number;
  beforeSend(start: MaintenanceStart): Promise<Refusal | null>;
}

export interface MaintenanceEnd {
  /** Null if the server answered that the statement is complete. */
  readonly cause: RollbackCause | null;
  readonly notices: SqlNotices;
}

export interface MaintenanceProgress {
  /** In PostgreSQL's words. Null until the statement has its first lock. */
  readonly phase: string | null;
  readonly table: string | null;
  /** Of this phase. */
  readonly percent: number;
  /** A prepared transaction has the pid 0, and autovacuum has no user. */
  readonly blockers: readonly { readonly pid: number; readonly user: string | null }[];
}

/** Names of tables or indexes. */
export interface MaintenanceResult {
  readonly done: readonly string[];
  readonly notDone: readonly string[];
  /** The invalid indexes that it has left. */
  readonly invalid: readonly string[];
  /** `skipped`: IF EXISTS or IF NOT EXISTS applied. `unnamed`: another session may have made the new index. */
  readonly note?: "skipped" | "unnamed";
}

/** Null for an index of a TOAST table, which only a superuser can drop, and for a name that chat could change. */
export function dropIndexCommand(database: string, index: string): string | null {
  const isPlain = /^[\p{L}\p{N}_."$-]+$/u.test(index) && visible(index) === index;
  return isPlain && !index.startsWith("pg_toast.") ? `sql ${database} -- DROP INDEX CONCURRENTLY ${index}` : null;
}
