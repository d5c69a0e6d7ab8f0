// Runs a client of `pg` on a socket that is already open, so that `pg` chooses neither the address nor TLS.

import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import pg from "pg";
import { free } from "../../../core/free-buffer.ts";
import { findFilteredTable, QueryError } from "../query-error.ts";
import { createMessageReader, type MessageSink } from "./messages.ts";

type Receiver = Omit<MessageSink, "deliver">;

export interface ClientSettings {
  readonly user: string;
  readonly database: string;
  readonly applicationName: string;
  /** Called only if the server asks for a password. */
  readonly password: () => Promise<string>;
}

/** Takes nothing from the PG variables or from ~/.pgpass. Call `connect` at once. */
export function createClient(socket: Socket, settings: ClientSettings, receiver: Receiver): pg.Client {
  const { user, database, applicationName, password } = settings;
  const stream = () => new CheckedStream(socket, receiver);
  const client = new pg.Client({ user, database, password, stream, ssl: false, sslnegotiation: "postgres" });
  // A running statement gets the error too.
  client.on("error", () => socket.destroy());
  // PgBouncer accepts these parameters. With the last one, the server reads a text as the bot's parser does.
  const startup = { user, database, application_name: applicationName, standard_conforming_strings: "on" };
  // The client's own method adds PGOPTIONS and PGREPLICATION, which no option turns off.
  return Object.assign(client, { getStartupConf: () => startup });
}

/** For what the client of `pg` throws. */
export function toQueryError(error: unknown): QueryError {
  if (!(error instanceof pg.DatabaseError)) return new QueryError("lost");
  const { code, message, detail, hint, position, where: context, file } = error;
  // The server's source file follows the context.
  const serverMessage = { message, detail, hint, position, context, isCut: file === undefined };
  return new QueryError("server", { sqlState: code, serverMessage, filteredTable: findFilteredTable(error) });
}

/** Gives `pg` whole, bounded messages. What its parser throws ends the connection, and not the process. */
class CheckedStream extends Duplex {
  readonly #socket: Socket;

  constructor(socket: Socket, receiver: Receiver) {
    super();
    this.#socket = socket;
    // `push` may deliver later, and then the limit on rows would lag behind.
    const read = createMessageReader({ ...receiver, deliver: (message) => this.emit("data", message) });
    socket.on("data", (chunk: Buffer) => {
      try {
        read(chunk);
      } catch {
        this.destroy();
      }
      // The reader has copied what it keeps. Skipped rows and notices may go on for gigabytes.
      free(chunk);
    });
    socket.once("close", () => this.destroy());
  }

  /** `pg` calls this and `connect` as on a socket. */
  setNoDelay(): void {}

  connect(): void {
    process.nextTick(() => (this.#socket.destroyed ? this.destroy() : this.emit("connect")));
  }

  override _read(): void {}

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: () => void): void {
    this.#socket.write(Buffer.concat(chunks.map(({ chunk }) => chunk)));
    done();
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#socket.destroy();
    done();
  }
}
