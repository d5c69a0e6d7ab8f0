// The part of a database's port that runs an approved read.

import type { Refusal } from "../refusal.ts";
import type { SqlRows } from "./output.ts";

export interface ReadOrder {
  /** One statement. The server refuses a text with several. */
  readonly text: string;
  /** For `$1`, `$2` and so on. They never become part of the text. */
  readonly values: readonly (string | null)[];
  readonly requestId: string;
  readonly timeoutMs: number;
  readonly lockTimeoutMs: number;
  readonly maxRows: number;
  readonly maxBytes: number;
  /** Cancels the statement. */
  readonly signal: AbortSignal;
  /** Called once the connection is open, since that may take seconds. A refusal keeps the statement from being sent. */
  readonly checkBeforeSend: () => Promise<Refusal | null>;
}

/** `left-read-only`: code that the statement called made the transaction writable. */
export type ReadFailure = "error" | "timeout" | "lock" | "recovery-conflict" | "left-read-only" | "lost" | "aborted";

/** However it ends, its transaction is rolled back. */
export type ReadEnd = { readonly durationMs: number } & (
  | { readonly kind: "rows"; readonly result: SqlRows }
  | {
      readonly kind: ReadFailure;
      readonly sqlState: string | null;
      /** The server's own words, for the requester alone. */
      readonly serverError?: string | undefined;
    }
);
