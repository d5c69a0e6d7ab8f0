// Types of the messages between the main thread and the SQLite worker thread.

export type SqlValue = null | number | string | bigint | Uint8Array;

export interface Statement {
  readonly sql: string;
  readonly params: readonly SqlValue[];
  /** How many rows it must change; another count fails the whole transaction. */
  readonly mustChange?: number;
  /**
   * What it writes: a table, or `table/part` for rows that no other part has. PostgreSQL may then get it in one statement
   * with its neighbours. Only for plain SQL with `?`, whose answer nobody needs.
   */
  readonly writes?: string;
  /** What else such a write reads, named in the same way. */
  readonly reads?: string;
}

/** Statements for one connection, run in order without anything in between. */
export interface WorkerMessage {
  /** The writer holds at most one transaction; the reader sees the last commit. */
  readonly to: "writer" | "reader";
  /** Opens a transaction first. */
  readonly begin: boolean;
  readonly end: "commit" | "rollback" | "none";
  readonly statements: readonly Statement[];
}

export interface NumberedMessage extends WorkerMessage {
  readonly id: number;
  /** A message of an earlier epoch was abandoned by its sender. It is not run, and never committed. */
  readonly epoch: number;
}

export type Row = Readonly<Record<string, SqlValue>>;

export interface StatementResult {
  readonly rows: readonly Row[];
  readonly changes: number;
}

export type WorkerReply =
  | { readonly kind: "opened" }
  | { readonly kind: "refused"; readonly why: "in-use" | "cannot-open"; readonly message: string }
  | { readonly kind: "done"; readonly id: number; readonly results: readonly StatementResult[] }
  | {
      readonly kind: "failed";
      readonly id: number;
      /**
       * `unavailable`: disk, space or permissions. `read-only`: the store was opened so. `stale`: the epoch is over.
       * `conflict`: `mustChange` failed. `sql`: a bug.
       */
      readonly why: "unavailable" | "read-only" | "stale" | "conflict" | "sql";
      readonly message: string;
    };

export interface WorkerSettings {
  readonly directory: string;
  /** No transaction begins with less free space than this. */
  readonly minFreeBytes: number;
  readonly isReadOnly?: boolean;
  readonly busyTimeoutMs: number;
  /** Shared: [0] is the epoch; a non-zero [1] pauses the worker, for tests of a hanging disk. */
  readonly shared: SharedArrayBuffer;
  /** Makes the disk full at so many pages, for tests. */
  readonly maxPages: number | null;
}
