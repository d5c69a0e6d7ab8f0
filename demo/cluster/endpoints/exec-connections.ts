// The server's side of the two protocols that carry a command's channels.
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { constants, inflateSync } from "node:zlib";
import { WebSocketServer } from "ws";

const CHANNELS = ["stdin", "stdout", "stderr", "error"] as const;
export type Channel = (typeof CHANNELS)[number];

/** What the client of a terminal sends, as it comes. */
interface TerminalInput {
  onKeys(bytes: Buffer): void;
  onResize(size: { readonly Width: number; readonly Height: number }): void;
}

export interface ExecConnection {
  /** Only over WebSocket. What came earlier is not delivered, so call it at once. */
  readonly listen?: (terminal: TerminalInput) => void;
  /** Resolves when the client closes standard input or the connection. */
  readonly input: Promise<string>;
  send(channel: Channel, data: Buffer): Promise<unknown>;
  close(): void;
  terminate(): void;
}

type Accept = (request: IncomingMessage, socket: Duplex, onOpen: (connection: ExecConnection) => void) => void;

const [V4, V5] = ["v4.channel.k8s.io", "v5.channel.k8s.io"];

const webSockets = new WebSocketServer({
  noServer: true,
  clientTracking: false,
  handleProtocols: (offered) => [V5, V4].find((one) => offered.has(one)) ?? false,
});

export const acceptWebSocket: Accept = (request, socket, onOpen) =>
  webSockets.handleUpgrade(request, socket, Buffer.alloc(0), (stream) => {
    const { chunks, input, endInput } = collectInput(socket);
    stream.on("error", () => stream.terminate());
    let onKeys = (bytes: Buffer): unknown => chunks.push(bytes);
    let onResize: TerminalInput["onResize"] | undefined;
    stream.on("message", (message: Buffer) => {
      if (message[0] === 0) onKeys(message.subarray(1));
      if (message[0] === 4) onResize?.(readSize(message.subarray(1)));
      // Only v5 can close a channel.
      if (message[0] === 255 && message[1] === 0 && stream.protocol === V5) endInput();
    });
    onOpen({
      listen(terminal) {
        ({ onKeys, onResize } = terminal);
      },
      input,
      send: (channel, data) =>
        new Promise((resolve) => stream.send(Buffer.concat([Buffer.of(CHANNELS.indexOf(channel)), data]), resolve)),
      close: () => stream.close(1000),
      terminate: () => stream.terminate(),
    });
  });

function readSize(bytes: Buffer): { readonly Width: number; readonly Height: number } {
  const read = (key: string): number => Number(new RegExp(`"${key}": ?(\\d+)`).exec(bytes.toString())?.[1] ?? 0);
  return { Width: read("Width"), Height: read("Height") };
}

/** The first words of SPDY's control frames. */
const [SYN_STREAM, SYN_REPLY, RST_STREAM, PING] = [0x8003_0001, 0x8003_0002, 0x8003_0003, 0x8003_0006];
const CANCEL = 5;

/** Serves a client that opens all four streams and compresses without SPDY's dictionary, as the bot does. */
export const acceptSpdy: Accept = (_request, socket, onOpen) => {
  const { chunks, input, endInput } = collectInput(socket);
  const ids = new Map<string, number>();
  const headerBlocks: Buffer[] = [];
  const write = (start: number, payload: Buffer): Promise<unknown> =>
    new Promise((resolve) => socket.write(Buffer.concat([words(start, payload.length), payload]), resolve));
  const connection: ExecConnection = {
    input,
    send: (channel, data) => write(ids.get(channel) ?? 0, data),
    close() {
      for (const id of ids.values()) void write(RST_STREAM, words(id, CANCEL));
      socket.end();
    },
    terminate: () => socket.destroy(),
  };
  const openStream = (payload: Buffer): void => {
    headerBlocks.push(payload.subarray(10));
    const headers = inflateSync(Buffer.concat(headerBlocks), { finishFlush: constants.Z_SYNC_FLUSH }).toString();
    ids.set(CHANNELS.find((name) => headers.endsWith(name)) ?? "", payload.readUInt32BE(0));
    void write(SYN_REPLY, payload.subarray(0, 4));
    if (CHANNELS.every((name) => ids.has(name))) onOpen(connection);
  };
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n`);
  socket.write(`X-Stream-Protocol-Version: ${V4}\r\n\r\n`);
  readFrames(socket, (start, isLast, payload) => {
    if (start === SYN_STREAM) openStream(payload);
    if (start === PING) void write(PING, payload);
    if (start !== ids.get("stdin")) return;
    chunks.push(payload);
    if (isLast) endInput();
  });
};

function readFrames(socket: Duplex, onFrame: (start: number, isLast: boolean, payload: Buffer) => void): void {
  let unread = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    try {
      while (unread.length >= 8 && unread.length >= 8 + unread.readUIntBE(5, 3)) {
        const end = 8 + unread.readUIntBE(5, 3);
        onFrame(unread.readUInt32BE(0), unread[4] === 1, unread.subarray(8, end));
        unread = unread.subarray(end);
      }
    } catch {
      socket.destroy();
    }
  });
}

function collectInput(socket: Duplex) {
  const chunks: Buffer[] = [];
  const { promise: input, resolve } = Promise.withResolvers<string>();
  const endInput = (): void => resolve(Buffer.concat(chunks).toString());
  socket.on("close", endInput);
  return { chunks, input, endInput };
}

function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, 4 * index);
  return bytes;
}
