// The error of a statement. The server's words may quote values, so they are kept out of all that gets logged.

export type QueryErrorKind = "server" | "timeout" | "aborted" | "lost" | "too-large";

export interface ServerMessage {
  readonly message: string;
  readonly detail?: string | undefined;
  readonly hint?: string | undefined;
  /** In characters of the statement, counted from 1. */
  readonly position?: string | undefined;
  /** The functions that were running. It is never shown. */
  readonly context?: string | undefined;
  /** It was too long, so it may lack its context. */
  readonly isCut?: boolean;
  /** The bot has replaced the server's words. */
  readonly isWithheld?: true;
}

const messages: Readonly<Record<QueryErrorKind, string>> = {
  server: "the database refused the statement",
  timeout: "the database did not answer in time",
  aborted: "the statement was broken off",
  lost: "the connection to the database was lost",
  "too-large": "the result is too large",
};

interface QueryErrorParts {
  readonly wasSent?: boolean;
  readonly sqlState?: string | undefined;
  readonly serverMessage?: ServerMessage;
  readonly filteredTable?: string | undefined;
}

/** After `timeout`, `aborted` and `lost` the session is over, and a statement that was sent may have run. */
export class QueryError extends Error {
  override readonly name = "QueryError";
  readonly kind: QueryErrorKind;
  /** False if the session was over before the statement. */
  readonly wasSent: boolean;
  /** Five letters and digits, for `server`. */
  readonly sqlState: string | null;
  /** The table whose policy the server did not apply, because `row_security` is off. */
  readonly filteredTable: string | undefined;
  readonly #serverMessage: ServerMessage | null;

  constructor(kind: QueryErrorKind, parts: QueryErrorParts = {}) {
    const { wasSent = true, sqlState = "", serverMessage, filteredTable } = parts;
    const code = /^[0-9A-Z]{5}$/.test(sqlState) ? sqlState : null;
    super(code === null ? messages[kind] : `${messages[kind]} (SQLSTATE ${code})`);
    this.kind = kind;
    this.wasSent = wasSent;
    this.sqlState = code;
    this.filteredTable = filteredTable;
    this.#serverMessage = serverMessage ?? null;
  }

  /** For the requester alone. */
  serverMessage(): ServerMessage | null {
    return this.#serverMessage;
  }
}

/** A missing right has the same SQLSTATE, and the message may be translated. So the server's function tells them apart. */
export function findFilteredTable(error: { message: string; routine?: string | undefined }): string | undefined {
  if (error.routine !== "check_enable_rls") return undefined;
  return /["«»„“](.+)["«»“”]/.exec(error.message)?.[1]?.trim() ?? "a table";
}
