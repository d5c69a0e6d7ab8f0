// Carries a command's channels over SPDY, where each is a stream of its own, so that standard input can be closed.
// Source: k8s.io/client-go tools/remotecommand/v2.go and v4.go.

import { free } from "../../../core/free-buffer.ts";
import { controlTypes, createFrameReader, lastDataFrame, pingFrame, synStreamFrame } from "./spdy-frames.ts";
import type { OpenTransport } from "./transport.ts";

/** A client's ids are odd. */
const streams = { error: 1, stdin: 3, stdout: 5, stderr: 7 } as const;
const channels = new Map<number, "status" | "stdout" | "stderr">([
  [streams.error, "status"],
  [streams.stdout, "stdout"],
  [streams.stderr, "stderr"],
]);

export const openSpdy: OpenTransport = (socket, { onData, onEnd }) => {
  const open = new Set(channels.keys());
  // The server drops data on a stream that it has not accepted yet.
  const inputAccepted = Promise.withResolvers<void>();
  const endStream = (stream: number): void => {
    open.delete(stream);
    if (open.size === 0) onEnd();
  };
  const read = createFrameReader({
    onControl(type, id) {
      if (type === controlTypes.synReply && id === streams.stdin) inputAccepted.resolve();
      if (type === controlTypes.resetStream) endStream(id);
      if (type === controlTypes.ping && id % 2 === 0) socket.write(pingFrame(id));
    },
    onData(stream, data) {
      const channel = channels.get(stream);
      if (channel !== undefined) onData(channel, data);
    },
    onFin: endStream,
  });
  socket.on("data", (chunk: Buffer) => {
    read(chunk);
    free(chunk);
  });
  socket.on("end", onEnd).on("close", onEnd).resume();
  socket.write(Buffer.concat(Object.entries(streams).map(([type, id]) => synStreamFrame(id, type))));
  return {
    ping: () => void socket.write(pingFrame(1)),
    sendInput: (text) =>
      void inputAccepted.promise.then(() => socket.write(lastDataFrame(streams.stdin, Buffer.from(text)))),
  };
};
