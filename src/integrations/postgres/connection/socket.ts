// Opens a socket to a database, with verified TLS. It never falls back to plain text.
// Source: PostgreSQL's manual, “Message Flow”.

import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { isLoopback } from "../../../core/config/databases.ts";
import { checkIpAddress } from "../../https/addresses.ts";
import { AddressRefused, guardedLookup } from "../../https/resolve.ts";
import { readCertificates } from "../../system/credential-files.ts";
import type { Server } from "../server.ts";
import { onAbort } from "./abort.ts";
import { type Cause, ConnectError } from "./failures.ts";

const rules = { privateAddresses: true };
const sslRequest = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);
const keepAliveMs = 15_000;

/** Throws `ConnectError`. The signal counts only until it returns. */
export async function openSocket(server: Server, signal: AbortSignal, host = server.address.host): Promise<Socket> {
  const socket = await connectPlain(host, Number(server.address.port), signal);
  try {
    if (server.entry.tls) return await startTls(socket, server, signal);
    if (!isLoopback(socket.remoteAddress ?? "")) throw new ConnectError("blocked-address");
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function connectPlain(host: string, port: number, signal: AbortSignal): Promise<Socket> {
  let isResolved = isIP(host) !== 0;
  if (isResolved && checkIpAddress(host, rules) !== null) throw new ConnectError("blocked-address");
  // Load balancers cut a connection that is silent during a long statement.
  const keepAlive = { keepAlive: true, keepAliveInitialDelay: keepAliveMs };
  const socket = connect({ host, port, lookup: guardedLookup(rules), noDelay: true, ...keepAlive });
  socket.once("lookup", (error) => {
    isResolved = !error;
  });
  await waitFor(socket, "connect", signal).catch((error: unknown) => {
    if (error instanceof AddressRefused) throw new ConnectError("blocked-address");
    const code = errorCode(error);
    if (isResolved && code === "ECONNREFUSED") throw new ConnectError("refused");
    throw new ConnectError(isResolved ? "unreachable" : "unknown-name", signal.aborted ? "timeout" : code);
  });
  return socket;
}

async function startTls(socket: Socket, { entry, address }: Server, signal: AbortSignal): Promise<Socket> {
  socket.write(sslRequest);
  const answer = await waitFor(socket, "data", signal).catch(() => {
    throw new ConnectError(signal.aborted ? "silent" : "closed");
  });
  // Bytes after the `S` would be unencrypted, and anybody on the way could have added them.
  if (String(answer) !== "S") throw new ConnectError(String(answer) === "N" ? "no-tls" : "closed");
  const name = entry.serverName ?? address.host;
  const secure = connectTls({
    socket,
    host: name,
    ...(isIP(name) === 0 && { servername: name }),
    ...(entry.caFile !== undefined && { ca: readCa(entry.caFile) }),
    // Also with NODE_TLS_REJECT_UNAUTHORIZED=0.
    rejectUnauthorized: true,
  });
  await waitFor(secure, "secureConnect", signal).catch((error: unknown) => {
    const code = signal.aborted ? "timeout" : errorCode(error);
    throw new ConnectError(tlsCause(code ?? ""), code);
  });
  return secure;
}

/** It is read for each connection, because CAs rotate. */
function readCa(file: string): string {
  try {
    return readCertificates(file, "database");
  } catch {
    throw new ConnectError("no-ca-file");
  }
}

function tlsCause(code: string): Cause {
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return "other-name";
  if (code === "CERT_HAS_EXPIRED" || code === "CERT_NOT_YET_VALID") return "expired";
  return /^(?!ERR_).*(CERT|VERIFY)/.test(code) ? "untrusted" : "handshake";
}

const errorCode = (error: unknown): string | undefined => (error as NodeJS.ErrnoException | undefined)?.code;

/** Destroys the socket unless the event comes. Its listener for errors stays, so that a later one is not thrown. */
export async function waitFor(socket: Socket, event: string, signal: AbortSignal): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>();
  socket.once(event, resolve).on("error", reject).once("close", reject);
  const stopListening = onAbort(signal, () => reject(signal.reason));
  try {
    return await promise;
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    stopListening();
  }
}
