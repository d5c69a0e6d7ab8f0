// Messages that tell the admin why PostgreSQL can't be used and what to do. They never hold the password.
import { StoreUnavailable } from "../../core/ports/store.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import type { Address } from "./address.ts";
import { sqlState } from "./faults.ts";

/** The facts that a connection reports about its server. */
export interface ServerFacts {
  /** As `server_version_num`: 150004 is 15.4. */
  readonly version: number;
  readonly isStandby: boolean;
  readonly isReadOnly: boolean;
  readonly encoding: string;
  /** True behind a pooler in transaction mode. */
  readonly sharesConnections: boolean;
}

const minVersion = 140_000;

/** Returns why the bot can't use this server, or null. */
export function explainRefusal(facts: ServerFacts, { where }: Pick<Address, "where">): string | null {
  if (facts.version < minVersion) {
    const version = `${Math.floor(facts.version / 10_000)}.${facts.version % 10_000}`;
    return `The database ${where} is PostgreSQL ${version}, but the bot needs 14 or newer: upgrade it.`;
  }
  if (facts.sharesConnections)
    return `The database ${where} is behind a pooler in transaction mode. In PgBouncer set pool_mode = session, or use the server's own address.`;
  if (facts.isStandby) return `The database ${where} is a read-only standby: use the address of the primary.`;
  if (facts.isReadOnly)
    return `The database ${where} is read-only for this user (default_transaction_read_only): allow it to write.`;
  if (facts.encoding !== "UTF8")
    return `The database ${where} has the encoding ${facts.encoding}, but the bot needs UTF8: CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0`;
  return null;
}

/** Turns a connection error into a readable one. */
export function cannotConnect(error: unknown, address: Address, name: string): StoreUnavailable {
  const message = errorMessage(error);
  return new StoreUnavailable(explainError(error, message, { address, name }), { cause: withoutSecrets(error) });
}

interface ErrorContext {
  readonly address: Pick<Address, "where" | "user" | "database" | "host">;
  readonly name: string;
}

function explainError(error: unknown, message: string, { address, name }: ErrorContext): string {
  const { where, user, database } = address;
  const state = sqlState(error);
  if (state === "28P01" || /SASL|SCRAM/.test(message))
    return `The database ${where} rejected the password of ${user}: check ${name}.`;
  if (state === "28000")
    return `The database ${where} does not allow ${user} to connect from here (${message}): check its pg_hba.conf, and sslmode in ${name}.`;
  if (state === "3D000") return `There is no database “${database}” at ${where}: create it, or change ${name}.`;
  if (state === "53300")
    return `The database ${where} has no free connection: raise max_connections, or lower database.connections.`;
  if (state === "57P03") return `The database ${where} is starting or stopping (${message}): try again in a moment.`;
  if (state !== null) return `The database ${where} refused the connection: ${message} (${state}).`;
  if (/does not support SSL/.test(message))
    return `The database ${where} does not support TLS: turn on ssl there. On a trusted network you can set sslmode=disable in ${name} instead.`;
  return isCertificateError(error)
    ? `The certificate of the database ${where} is not trusted (${errorCode(error)}): set its CA with sslrootcert in ${name} or database.caFile.`
    : `The database ${where} is unreachable (${errorCode(error) ?? message}): check ${name}, that the database runs, and the network to it.`;
}

function errorCode(error: unknown): string | null {
  if (typeof error !== "object" || error === null || !("code" in error)) return null;
  return typeof error.code === "string" ? error.code : null;
}

function isCertificateError(error: unknown): boolean {
  return /CERT|SIGNATURE|ISSUER|ERR_SSL|ERR_TLS/.test(errorCode(error) ?? "");
}

/** Keeps only the message, since a driver's error may carry its whole configuration. */
function withoutSecrets(error: unknown): Error {
  return new Error(error instanceof Error ? error.message : "an error of the connection");
}
