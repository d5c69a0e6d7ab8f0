// Starts a process with a terminal in a pod, and carries its input and its size.

import type { Duplex } from "node:stream";
import type { TerminalCall, TerminalSize, TerminalStart } from "../../../core/ports/pod-terminal.ts";
import { redactorOf } from "../../../kubernetes/pod-output.ts";
import { joinOutput } from "./join-output.ts";
import { type ExecDeps, openExecSocket, webSocketHandshake } from "./open.ts";
import { readExecStream } from "./stream.ts";
import { openChannels } from "./websocket.ts";

export async function startTerminal({ api, clock, random }: ExecDeps, call: TerminalCall): Promise<TerminalStart> {
  const opened = await openExecSocket(api, {
    ...call,
    requestId: call.shellId,
    handshake: webSocketHandshake(random),
    // A terminal has no stream for errors.
    channels: ["stdin", "stdout", "tty"],
  });
  if (opened.kind !== "opened") return opened;

  const socket = opened.socket.pause();
  const output = joinOutput(call.onOutput);
  const redact = redactorOf(api.specs.of(call.pod.namespace ?? "", call.pod.name));
  const stream = readExecStream(socket, { clock, redact, openTransport: openChannels, onOutput: output.add });
  const { send } = stream.transport;
  // Source: k8s.io/client-go tools/remotecommand/resize.go.
  const resize = ({ columns, rows }: TerminalSize): void =>
    send("resize", Buffer.from(`${JSON.stringify({ Width: columns, Height: rows })}\n`));
  resize(call.size);

  return {
    kind: "started",
    ended: stream.ended.finally(output.flush),
    close: stream.close,
    write(bytes) {
      send("stdin", bytes);
      return !socket.writableNeedDrain;
    },
    drained: () => whenDrained(socket),
    resize,
    pause: () => socket.pause(),
    resume: () => socket.resume(),
  };
}

function whenDrained(socket: Duplex): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = (): void => {
    socket.off("drain", done).off("close", done);
    resolve();
  };

  if (socket.writableNeedDrain) socket.on("drain", done).on("close", done);
  else resolve();
  return promise;
}
