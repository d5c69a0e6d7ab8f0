// The one way in which the code of this folder talks to a database.

import type { DatabaseEntry, LoginKind } from "../../core/config/databases.ts";
import type { ConnectFailure } from "../../core/ports/databases.ts";
import type { ServerMessage } from "./query-error.ts";

export interface Connector {
  readonly entry: DatabaseEntry;
  /**
   * Opens a connection, runs `work` and closes it, which rolls back an open transaction. What `work` throws is passed on.
   * Connecting takes at most the entry's `connectTimeout`.
   */
  withSession<T>(options: SessionOptions, work: (session: Session) => Promise<T>): Promise<T | ConnectFailure>;
  /** Only connects. */
  check(login: LoginKind): Promise<ConnectFailure | null>;
}

export interface SessionOptions {
  readonly login: LoginKind;
  /** For all of the work. Then a running statement is cancelled, and the connection is closed. */
  readonly withinMs: number;
  /** `application_name` is `countersign`, followed by this. */
  readonly requestId?: string;
  /** For maintenance and batches. Their connections are counted apart, so they leave a write all of its own. */
  readonly isLong?: true;
  /** Ends the session as its deadline does. */
  readonly signal?: AbortSignal;
  /** Closes the connection without a cancel, so a running statement goes on. */
  readonly leave?: AbortSignal;
}

/** A pooler may give each transaction another server connection. So use `SET LOCAL`, never `SET`. */
export interface Session {
  /** `server_version_num`, such as 150004. */
  readonly version: number;
  readonly isStandby: boolean;
  /** The pid that the other end gave for cancels. A pooler makes one up. */
  readonly announcedPid?: number | undefined;
  /** Runs exactly one statement: the server refuses a text with several. Calls run in their order. Throws `QueryError`. */
  query(text: string, options?: QueryOptions): Promise<QueryResult>;
}

export interface QueryOptions {
  /** For `$1`, `$2` and so on. */
  readonly values?: readonly (string | null | undefined)[];
  /** A deadline before the session's, with the same effect. */
  readonly withinMs?: number;
  /** Default: 10,000. */
  readonly maxRows?: number;
  /** Of all rows together, as they are sent. Default: 4 MiB. A row beyond it is never held in memory. */
  readonly maxBytes?: number;
  /**
   * `fail`, the default, throws. `stop` returns the rows so far. With both, a result of too many bytes ends the session.
   * `skip` drops the further rows, and lets the statement run to its end.
   */
  readonly beyondLimit?: "fail" | "stop" | "skip";
  /** Code can raise any number of notices, so keep only some. Without this, they are skipped unread. */
  readonly onNotice?: (notice: Notice) => void;
}

/** Its texts may quote values, and are cut after 4 kB. */
export interface Notice extends ServerMessage {
  /** Never translated: `WARNING`, `NOTICE`, `INFO`, `LOG` or `DEBUG`. */
  readonly severity: string;
  readonly sqlState: string;
}

export interface QueryResult {
  readonly columns: readonly {
    readonly name: string;
    readonly typeOid: number;
    /** The table or view whose column it is, under any alias. Absent for an expression, and after a UNION. */
    readonly tableOid?: number;
  }[];
  /** Each value is the server's own text. A boolean is `t` or `f`. */
  readonly rows: readonly (readonly (string | null)[])[];
  /** Such as `UPDATE 3`, or `ROLLBACK` for the `COMMIT` of a failed transaction. Empty if the statement was stopped. */
  readonly tag: string;
  /** The limit for which rows are missing. */
  readonly cutBy: "rows" | "bytes" | null;
}
