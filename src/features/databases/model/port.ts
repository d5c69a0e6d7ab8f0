// The ports through which the verb `sql` finds the saved rows of a write, and stopped batches. No value may enter a plan.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { StoredRows } from "../../../core/ports/outputs.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { SqlInput } from "../../../core/sql/input.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";

export interface SavedWrite extends StoredRows {
  readonly sql: SqlInput;
  /** The person who asks has requested the write. */
  readonly isOwn: boolean;
}

export interface StoppedBatches {
  readonly sql: SqlInput;
  readonly batches: NonNullable<SqlInput["batches"]>;
  /** The keyed digest of where they stopped. */
  readonly digest: string;
  /** The rows that they changed, in all tables. */
  readonly total: number;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    /** Only for a write that has committed. That of a private incident is found only in its channel. */
    readonly savedWrites: (
      id: RequestId,
      entry: DatabaseEntry,
      context: CommandContext,
    ) => Promise<SavedWrite | Refusal>;
    /** Only for batches that ended as partly done, and that no other request has continued. */
    readonly stoppedBatches: (
      id: RequestId,
      entry: DatabaseEntry,
      context: CommandContext,
    ) => Promise<StoppedBatches | Refusal>;
  }
}
