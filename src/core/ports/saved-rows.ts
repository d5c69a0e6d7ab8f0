// The store's port for the saved rows of writes, which it encrypts under a key outside the database.

import type { RequestId } from "../ids.ts";
import type { SavedRows } from "../sql/saved-rows.ts";

export interface StoredRows extends SavedRows {
  /** Keyed, so that nobody can test a guessed value against it. */
  readonly digest: string;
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
