// The ports for the output of requests: one for verbs, and the store's, which encrypts it under a key outside the database.

import type { RequestId } from "../ids.ts";
import type { SavedOutput } from "../records/output.ts";
import type { Refusal } from "../refusal.ts";
import type { SavedRows } from "../sql/saved-rows.ts";
import type { CommandContext } from "../verbs/context.ts";

export interface ShownOutput {
  readonly saved: SavedOutput;
  /** The title of the request's plan. */
  readonly title: string;
}

export interface Outputs {
  /** Only for the requester, and only in an answer that nobody else sees. Each call that succeeds is audited. */
  show(request: RequestId, context: CommandContext): Promise<ShownOutput | Refusal>;
}

export interface OutputReads {
  /** null if there is none, or if the key can't decrypt it. It may have expired, and wait to be erased. */
  get(request: RequestId): Promise<SavedOutput | null>;
}

export interface OutputWrites {
  /** Returns false and changes nothing if the request has output already. */
  insert(saved: SavedOutput): Promise<boolean>;
  erase(request: RequestId): Promise<void>;
}

/** The saved rows of a write are kept as output is, but for their own time. */
export interface StoredRows extends SavedRows {
  /** Keyed, so that nobody can test a guessed value against it. */
  readonly digest: string;
  /** For the rest of batches: the last request that has begun to continue them. */
  readonly undoneBy: string | null;
}

export interface SavedRowReads {
  /** null if there are none, or if the key can't decrypt them. They may have expired, and wait to be erased. */
  get(request: RequestId): Promise<StoredRows | null>;
}

export interface SavedRowWrites {
  /** At most once for a request. */
  insert(saved: SavedRows): Promise<void>;
  markUndone(request: RequestId, by: RequestId): Promise<void>;
  erase(request: RequestId): Promise<void>;
}

/** What the store keeps only for a time, and leaves out of backups. */
export interface ExpiringReads {
  readonly outputs: OutputReads;
  readonly savedRows: SavedRowReads;
}

export interface ExpiringWrites {
  readonly outputs: OutputWrites;
  readonly savedRows: SavedRowWrites;
}
