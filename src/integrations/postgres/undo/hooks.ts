// What saving rows, or restoring them, adds to the transaction of a write.

import type { ChangedRows, RollbackCause } from "../../../core/sql/database-writes.ts";
import type { Transaction } from "../write/transaction.ts";

export interface RowHooks {
  readonly kind: "hooks";
  /** Sends one of the write's statements. */
  readonly send: Transaction["queryAsLogin"];
  /** Called after the count, with all locks held. It leaves the transaction at `useCatalog`. */
  finish(changed: ChangedRows): Promise<RollbackCause | null>;
  /** Adds what it knows to the failure of a statement. */
  explain?(cause: RollbackCause): RollbackCause;
  /** Warnings for the card, after `finish`. They hold no value. */
  listCaveats?(): readonly string[];
}
