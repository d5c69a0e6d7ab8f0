// Signs in to a database, and refuses one that is the store of a bot.

import { OwnSecretError } from "../../../core/secrets/own-secrets.ts";
import { CredentialError } from "../../cloud/index.ts";
import type { Passwords } from "../passwords.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import type { Server } from "../server.ts";
import { onAbort } from "./abort.ts";
import { toQueryError } from "./client.ts";
import { Connection } from "./connection.ts";
import { type Cause, ConnectError, fromServerError } from "./failures.ts";
import { openSocket } from "./socket.ts";

export interface Login {
  readonly user: string;
  readonly passwords: Passwords;
  readonly applicationName: string;
}

type ServerFacts = Omit<Session, "query">;

/**
 * Every store has had these three tables from its first migration, and every role may read their names. So no other
 * address, proxy or standby hides a store. Whoever could write there could approve their own requests.
 */
const firstStatement = `SELECT pg_catalog.current_setting('server_version_num'), pg_catalog.pg_is_in_recovery(),
  pg_catalog.current_setting('standard_conforming_strings'),
  EXISTS (SELECT FROM pg_catalog.pg_class WHERE relname IN ('audit_head', 'request_objects', 'outbox')
    GROUP BY relnamespace HAVING pg_catalog.count(*) = 3)`;

/** Throws `ConnectError`. The signal counts only until it returns. */
export async function signIn(
  server: Server,
  { user, passwords, applicationName }: Login,
  signal: AbortSignal,
): Promise<ServerFacts & { readonly connection: Connection }> {
  const socket = await openSocket(server, signal);
  const state: { ifLate: Cause; password?: string } = { ifLate: "silent" };
  const password = async (): Promise<string> => {
    state.ifLate = "no-password";
    state.password = await passwords.get().catch(throwWithoutSecret);
    state.ifLate = "silent";
    return state.password;
  };
  const connection = new Connection(server, socket, {
    user,
    database: server.address.database,
    applicationName,
    password,
  });
  const stopListening = onAbort(signal, () => socket.destroy());
  try {
    await connection.signIn();
    // A pooler accepts the login itself, and only a statement reaches the server.
    state.ifLate = "no-statement";
    return { connection, ...(await readFacts(connection)) };
  } catch (error) {
    socket.destroy();
    const failure = signal.aborted ? new ConnectError(state.ifLate, "timeout") : toConnectError(error);
    if (failure.reason === "password" && state.password !== undefined) passwords.reject(state.password);
    throw failure;
  } finally {
    stopListening();
  }
}

async function readFacts(connection: Connection): Promise<ServerFacts> {
  const { rows } = await connection.query(firstStatement, { maxRows: 1, maxBytes: 1024 });
  const [version, isStandby, conforms, isStore] = rows[0] ?? [];
  if (isStore !== "f") throw new ConnectError(isStore === "t" ? "own-store" : "closed");
  if (conforms !== "on") throw new ConnectError("backslashes");
  return { version: Number(version), isStandby: isStandby === "t", announcedPid: connection.announcedPid };
}

/** Any other error may quote a secret. */
function throwWithoutSecret(error: unknown): never {
  const isSafe = error instanceof CredentialError || error instanceof OwnSecretError;
  throw new ConnectError("no-password", isSafe ? error.message : undefined);
}

function toConnectError(error: unknown): ConnectError {
  if (error instanceof ConnectError) return error;
  const failed = error instanceof QueryError ? error : toQueryError(error);
  const said = failed.serverMessage();
  return said === null ? new ConnectError("closed") : fromServerError(failed.sqlState, said.message);
}
