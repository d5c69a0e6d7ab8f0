// The few messages of PostgreSQL's protocol that the demo's server reads or writes itself.
// Source: PostgreSQL's manual, “Message Formats”.
import { tested } from "./library.ts";

const protocolVersion = 196_608;

function integer(value: number, bytes: 2 | 4): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeIntBE(value, 0, bytes);
  return buffer;
}

function message(type: string, ...parts: readonly (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from(type), integer(body.length + 4, 4), body]);
}

const idle = message("Z", "I");

/** Without a key for cancelling. The bot then only closes the connection, which ends the statement here. */
export const signedIn = Buffer.concat([message("R", integer(0, 4)), idle]);

export const fatalError = (sqlState: string, text: string): Buffer =>
  message("E", `SFATAL\0C${sqlState}\0M${text}\0\0`);

/** Returns null for any other first message, such as a request for TLS. */
export function readStartupUser(startup: Buffer): string | null {
  if (startup.length < 8 || startup.readInt32BE(4) !== protocolVersion) return null;
  const words = startup.toString("utf8", 8).split("\0");
  return words.find((_, index) => index % 2 === 1 && words[index - 1] === "user") ?? null;
}

/** From the ReadyForQuery at its end. Null if the reply was cut, or the session has ended. */
export function readStatus(reply: Uint8Array): "idle" | "in transaction" | null {
  const last = Buffer.from(reply.subarray(-idle.length));
  if (!last.subarray(0, -1).equals(idle.subarray(0, -1))) return null;
  return last.equals(idle) ? "idle" : "in transaction";
}

/** The bot starts each connection with this statement, and its health check sends no other. */
export const isSignInStatement = (batch: Buffer): boolean => batch.includes("current_setting('server_version_num')");

/** The version; no standby; standard strings; not a bot's store. */
const facts = [tested.serverVersion, "f", "on", "f"];
const textColumn = Buffer.concat([Buffer.from("fact\0"), Buffer.alloc(6), integer(25, 4), Buffer.alloc(8)]);

export const signInReply = Buffer.concat([
  message("1"),
  message("2"),
  message("T", integer(facts.length, 2), ...facts.map(() => textColumn)),
  message("D", integer(facts.length, 2), ...facts.flatMap((fact) => [integer(fact.length, 4), fact])),
  message("C", "SELECT 1\0"),
  idle,
]);
