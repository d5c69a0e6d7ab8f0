// The store's port for the output of requests, which is encrypted under a key outside the database.
import type { RequestId } from "../ids.ts";
import type { SavedOutput } from "../records/output.ts";

export interface OutputReads {
  /** null if there is none, or if the key can't decrypt it. It may have expired, and wait to be erased. */
  get(request: RequestId): Promise<SavedOutput | null>;
}

export interface OutputWrites {
  /** Returns false and changes nothing if the request has output already. */
  insert(saved: SavedOutput): Promise<boolean>;
  erase(request: RequestId): Promise<void>;
}
