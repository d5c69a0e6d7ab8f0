// The port through which the verb `sql` finds the saved rows of a write. No value of them may enter a plan.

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

declare module "../../../core/ports/index.ts" {
  interface Ports {
    /** Only for a write that has committed. That of a private incident is found only in its channel. */
    readonly savedWrites: (
      id: RequestId,
      entry: DatabaseEntry,
      context: CommandContext,
    ) => Promise<SavedWrite | Refusal>;
  }
}
