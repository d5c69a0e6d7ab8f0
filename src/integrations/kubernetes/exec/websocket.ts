// Carries a command's channels over an open WebSocket: the first byte of each message names its channel.
// Source: k8s.io/apimachinery pkg/util/remotecommand/constants.go.

import type { Duplex, Writable } from "node:stream";
import * as ws from "ws";
import { free, withoutPool } from "../../../core/free-buffer.ts";
import type { OpenTransport, TransportEvents } from "./transport.ts";

const channels = ["stdin", "stdout", "stderr", "status", "resize"] as const;
/** Servers send 32 KiB at a time. */
const maxMessageBytes = 4 * 2 ** 20;
/** Between two messages there may be any number of pings. Further chunks are left to the garbage collector. */
const maxFreedChunks = 64;
const binaryMessage = { binary: true, fin: true, mask: true } as const;

/** `ws` exports its framing for sockets that it did not open, but its types leave it out. */
interface Framing {
  readonly Receiver: new (options: { maxPayload: number }) => Writable;
  readonly Sender: new (
    socket: Duplex,
  ) => {
    ping(data: Buffer, mask: true): void;
    pong(data: Buffer, mask: true): void;
    send(data: Buffer, options: typeof binaryMessage): void;
  };
}

interface Channels {
  ping(): void;
  send(channel: "stdin" | "resize", bytes: Uint8Array): void;
}

/** Pausing the socket stops the output. */
export function openChannels(socket: Duplex, { onData, onEnd }: TransportEvents): Channels {
  const { Receiver, Sender } = ws as unknown as Framing;
  const [receiver, sender] = [new Receiver({ maxPayload: maxMessageBytes }), new Sender(socket)];
  receiver.on("message", (message: Buffer) => {
    const channel = channels[message[0] ?? 0];
    if (channel === "stdout" || channel === "stderr" || channel === "status") onData(channel, message.subarray(1));
  });
  receiver.on("ping", (data: Buffer) => sender.pong(Buffer.from(data), true));
  receiver.on("conclude", onEnd).on("error", onEnd).on("finish", onEnd);

  // The receiver takes each chunk at once. A pipe could resume a socket that the reader has paused.
  // It copies a message that spans chunks into a new buffer.
  socket.on("data", (chunk: Buffer) => withoutPool(() => receiver.write(chunk)));
  socket.on("end", () => receiver.end()).on("close", () => receiver.end());
  freeWhenRead(socket, receiver);

  return {
    ping: () => sender.ping(Buffer.alloc(0), true),
    send: (channel, bytes) => sender.send(Buffer.concat([Buffer.of(channels.indexOf(channel)), bytes]), binaryMessage),
  };
}

export const openWebSocket: OpenTransport = (socket, events) => ({
  ping: openChannels(socket, events).ping,
  sendInput() {
    throw new Error("a command over WebSocket has no standard input");
  },
});

/** Once a message is complete, the receiver holds nothing of the earlier chunks. These listeners must be the last ones. */
function freeWhenRead(socket: Duplex, receiver: Writable): void {
  const earlier: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => {
    if (earlier.length < maxFreedChunks) earlier.push(chunk);
  });
  receiver.on("message", (message: Buffer) => {
    for (const chunk of [...earlier.splice(0), message]) free(chunk);
  });
}
