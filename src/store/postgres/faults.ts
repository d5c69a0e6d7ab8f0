// Classifies PostgreSQL and network errors as an unavailable store or a bug, and gives each a readable reason.
import { StoreUnavailable } from "../../core/ports/store.ts";
import { errorMessage } from "../../core/text/error-message.ts";

/** A write changed an unexpected number of rows: either a bug, or somebody else writes to the tables. */
export class Conflict extends Error {
  override readonly name = "Conflict";
}

/** SQLSTATE classes about the connection, the disk, the operator or other clients (PostgreSQL, appendix A). */
const unavailableClasses: ReadonlySet<string> = new Set([
  "08", // connection exceptions
  "28", // the password was changed
  "53", // disk full, out of memory, too many connections
  "57", // shut down, cancelled by a timeout
  "58", // input or output failed
  "F0", // configuration file
  "XX", // corrupt, or an internal error
]);
const unavailableCodes: ReadonlySet<string> = new Set([
  "0A000", // a plan kept from before another version's migration
  "26000", // a prepared statement that a pooler lost
  "25006", // read-only: a standby
  "25P03", // idle in a transaction for too long
  "3D000", // the database is gone
  "40001", // cannot be serialised
  "40P01", // deadlock
  "42501", // the right was taken away
  "55P03", // a lock was not given in time
]);

/** The five characters of SQLSTATE, or null for an error that no server sent. */
export function sqlState(error: unknown): string | null {
  if (typeof error !== "object" || error === null || !("severity" in error)) return null;
  const { code } = error as { code?: unknown };
  return typeof code === "string" && /^[0-9A-Z]{5}$/.test(code) ? code : null;
}

export function isUnavailable(error: unknown): boolean {
  if (error instanceof StoreUnavailable) return true;
  if (error instanceof Conflict) return false;
  const state = sqlState(error);
  // The error is not from the server: the connection is broken, or its data is unreadable.
  if (state === null) return true;
  return unavailableClasses.has(state.slice(0, 2)) || unavailableCodes.has(state);
}

/** Returns `StoreUnavailable`, or a plain Error for a bug. Neither names a value or a password. */
export function toFault(error: unknown, where: string): Error {
  if (error instanceof StoreUnavailable || error instanceof Conflict) return error;
  const message = errorMessage(error);
  if (!isUnavailable(error)) return new Error(`the database refused a statement: ${message}`, { cause: error });
  return new StoreUnavailable(`the database ${where} is unavailable: ${errorReason(error, message)}`, { cause: error });
}

/** Readable reasons by SQLSTATE, or by the system's error code if no server answered. */
const reasons: Readonly<Record<string, string>> = {
  "28P01": "it rejected the password",
  "25006": "it is read-only now",
  "25P03": "a transaction was idle for too long",
  "53100": "its disk is full",
  "53300": "it has no free connection",
  "55P03": "lock timeout",
  "57014": "statement timeout",
  "57P01": "it was shut down",
  "57P03": "it is starting or stopping",
  ECONNREFUSED: "connection refused (ECONNREFUSED)",
  ECONNRESET: "the connection broke (ECONNRESET)",
  EPIPE: "the connection broke (EPIPE)",
  ENOTFOUND: "its host name does not exist (ENOTFOUND)",
  EAI_AGAIN: "DNS does not answer (EAI_AGAIN)",
  EHOSTUNREACH: "no route to host (EHOSTUNREACH)",
  ENETUNREACH: "network unreachable (ENETUNREACH)",
  ETIMEDOUT: "connection timeout (ETIMEDOUT)",
};

function errorReason(error: unknown, message: string): string {
  const code = sqlState(error) ?? (error as { readonly code?: unknown } | null)?.code;
  return (typeof code === "string" ? reasons[code] : undefined) ?? message;
}
