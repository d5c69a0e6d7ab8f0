// A TCP proxy in front of the database that counts its clients' statements, by their text, and their writes to the socket.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface CountingProxy {
  /** The database's address by way of the proxy. It reads the protocol, so it can't pass TLS. */
  readonly url: string;
  /** Each statement so far, in order. */
  readonly statements: readonly string[];
  /** Two writes count as one if the second arrives before the first was read. A client that awaits its answers has few such. */
  writes(): number;
  /** Whether a client waits for an answer. */
  isBusy(): boolean;
  stop(): void;
}

export async function startCountingProxy(url: string): Promise<CountingProxy> {
  const target = new URL(url);
  const statements: string[] = [];
  const unanswered = new Map<Socket, number>();
  let writes = 0;
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: Number(target.port), host: target.hostname, noDelay: true });
    const expect = (answers: number): void => void unanswered.set(client, (unanswered.get(client) ?? 0) + answers);
    const prepared = new Map<string, string>();
    // The start-up message has no type: with one put before it, it reads as the others do.
    const fromClient = messageReader(Buffer.from("\0"), (type, body) => {
      if (type === "\0" || type === "Q" || type === "S") expect(1);
      if (type !== "Q" && type !== "P" && type !== "B") return;
      const [first = "", second = ""] = body.toString("utf8").split("\0", 2);
      if (type === "P") prepared.set(first, second);
      else statements.push(type === "Q" ? first : (prepared.get(second) ?? second));
    });
    const fromServer = messageReader(Buffer.alloc(0), (type) => type === "Z" && expect(-1));
    client.on("data", (bytes: Buffer) => {
      writes += 1;
      fromClient(bytes);
    });
    server.on("data", fromServer);
    client.pipe(server).pipe(client);
    const end = (): void => {
      client.destroy();
      server.destroy();
      unanswered.delete(client);
    };
    for (const socket of [client, server]) socket.on("error", end).on("close", end);
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const own = new URL(url);
  own.host = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  own.search = "?sslmode=disable";
  return {
    url: own.href,
    statements,
    writes: () => writes,
    isBusy: () => unanswered.values().some((count) => count > 0),
    stop: () => {
      for (const client of unanswered.keys()) client.destroy();
      listener.close();
    },
  };
}

/** A message is a letter, its length in four bytes, and its body: postgresql.org/docs/current/protocol-message-formats.html. */
function messageReader(start: Buffer, heard: (type: string, body: Buffer) => unknown): (bytes: Buffer) => void {
  let rest = start;
  return (bytes) => {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= 5 && rest.length > rest.readInt32BE(1)) {
      const end = rest.readInt32BE(1) + 1;
      heard(rest.toString("latin1", 0, 1), rest.subarray(5, end));
      rest = rest.subarray(end);
    }
  };
}
