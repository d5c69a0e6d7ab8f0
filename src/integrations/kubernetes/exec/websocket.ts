// Carries a command's channels over an open WebSocket: the first byte of each message names its channel.
// Source: k8s.io/apimachinery pkg/util/remotecommand/constants.go.

import type { Duplex, Writable } from "node:stream";
import * as ws from "ws";
import { free } from "../../../core/free-buffer.ts";
import type { OpenTransport } from "./transport.ts";

const channels = ["stdin", "stdout", "stderr", "status"] as const;
/** Servers send 32 KiB at a time. */
const maxMessageBytes = 4 * 2 ** 20;
/** Between two messages there may be any number of pings. Further chunks are left to the garbage collector. */
const maxFreedChunks = 64;

/** `ws` exports its framing for sockets that it did not open, but its types leave it out. */
interface Framing {
  readonly Receiver: new (options: { maxPayload: number }) => Writable;
  readonly Sender: new (
    socket: Duplex,
  ) => {
    ping(data: Buffer, mask: true): void;
    pong(data: Buffer, mask: true): void;
  };
}

export const openWebSocket: OpenTransport = (socket, { onData, onEnd }) => {
  const { Receiver, Sender } = ws as unknown as Framing;
  const [receiver, sender] = [new Receiver({ maxPayload: maxMessageBytes }), new Sender(socket)];
  receiver.on("message", (message: Buffer) => {
    const channel = channels[message[0] ?? 0];
    if (channel !== undefined && channel !== "stdin") onData(channel, message.subarray(1));
  });
  receiver.on("ping", (data: Buffer) => sender.pong(Buffer.from(data), true));
  receiver.on("conclude", onEnd).on("error", onEnd).on("finish", onEnd);
  socket.on("close", () => receiver.end());
  socket.pipe(receiver);
  freeWhenRead(socket, receiver);
  return {
    ping: () => sender.ping(Buffer.alloc(0), true),
    sendInput() {
      throw new Error("a command over WebSocket has no standard input");
    },
  };
};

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
