// Serves PostgreSQL's protocol on loopback, and passes each connection's statements to PGlite under its login.
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { Log } from "../../src/core/ports/log.ts";
import { Engine } from "./engine.ts";
import { fatalError, isSignInStatement, readStartupUser, readStatus, signedIn, signInReply } from "./messages.ts";
import { logins, portVariable } from "./section.ts";

export interface DemoDatabase {
  /** The port, by the variable that the configuration names. */
  named(variable: string): string | undefined;
  stop(): Promise<void>;
}

const maxBatchBytes = 2 ** 20;

export async function startDemoDatabase(directory: string, log: Log): Promise<DemoDatabase> {
  const engine = new Engine(join(directory, "database"));
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on("error", () => socket.destroy()).once("close", () => sockets.delete(socket));
    readBatches(socket, (login) => openSession(socket, login, { engine, log }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    named: (variable) => (variable === portVariable ? String(port) : undefined),
    async stop() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
      await engine.stop();
    },
  };
}

type Session = (batch: Buffer) => void;

/** A batch ends with Sync or with a simple query. The first message of a connection has no type. */
function readBatches(socket: Socket, open: (login: string) => Session): void {
  let session: Session | null = null;
  let unread = Buffer.alloc(0);
  let offset = 0;
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (socket.writable && unread.length >= offset + 5) {
      const lengthAt = session === null ? 0 : offset + 1;
      const end = lengthAt + unread.readUInt32BE(lengthAt);
      const type = unread.toString("latin1", offset, lengthAt);
      if (end < lengthAt + 4 || end > maxBatchBytes || type === "X") return void socket.destroy();
      if (unread.length < end) return;
      offset = end;
      if (!["", "S", "Q"].includes(type)) continue;
      const batch = unread.subarray(0, end);
      [unread, offset] = [unread.subarray(end), 0];
      if (session === null) session = signIn(socket, batch, open);
      else session(batch);
    }
  });
}

function signIn(socket: Socket, startup: Buffer, open: (login: string) => Session): Session | null {
  const user = readStartupUser(startup);
  const login = Object.values(logins).find((known) => known === user);
  if (login === undefined) socket.end(fatalError("28000", "the demo takes only its three logins, without TLS"));
  else socket.write(signedIn);
  return login === undefined ? null : open(login);
}

function openSession(socket: Socket, login: string, { engine, log }: { engine: Engine; log: Log }): Session {
  const left = new AbortController();
  let endTurn: (() => void) | null = null;
  let last: Promise<void> = Promise.resolve();
  const release = (): void => {
    endTurn?.();
    endTurn = null;
  };
  const answer = async (batch: Buffer): Promise<void> => {
    if (!engine.isStarted && isSignInStatement(batch)) return void socket.write(signInReply);
    const isNewTurn = endTurn === null;
    endTurn ??= await engine.takeTurn();
    if (socket.destroyed) return;
    const reply = await engine.run({ login: isNewTurn ? login : null, bytes: new Uint8Array(batch) }, left.signal);
    const status = readStatus(reply);
    if (status === null) {
      socket.end(reply);
      await engine.stop();
    } else socket.write(reply);
    if (status !== "in transaction") release();
  };
  const fail = (error: unknown): void => {
    if (!socket.destroyed) log.warn("the demo's database failed", { error: String(error) });
    socket.destroy();
  };
  // The next turn rolls back what this one leaves open.
  socket.once("close", () => {
    left.abort();
    void last.then(release);
  });
  return (batch) => {
    last = last.then(() => (socket.writable ? answer(batch) : undefined)).catch(fail);
  };
}
