// Starts a command in a pod, with or without a script on its standard input.

import type { ExecCall, ExecStart } from "../../../core/ports/pod-exec.ts";
import { redactorOf } from "../../../kubernetes/pod-output.ts";
import { type ExecDeps, openExecSocket, spdyHandshake, webSocketHandshake } from "./open.ts";
import { openSpdy } from "./spdy.ts";
import { readExecStream } from "./stream.ts";
import { openWebSocket } from "./websocket.ts";

/** More proxies pass WebSocket than SPDY, but there the protocol's version 4 can't close standard input. */
export async function startExec({ api, clock, random }: ExecDeps, call: ExecCall): Promise<ExecStart> {
  const { hasInput, onOutput } = call;
  const opened = await openExecSocket(api, {
    ...call,
    handshake: hasInput ? spdyHandshake : webSocketHandshake(random),
    channels: hasInput ? ["stdout", "stderr", "stdin"] : ["stdout", "stderr"],
  });
  if (opened.kind !== "opened") return opened;

  const openTransport = hasInput ? openSpdy : openWebSocket;
  const redact = redactorOf(api.specs.of(call.pod.namespace ?? "", call.pod.name));
  const { ended, close, transport } = readExecStream(opened.socket, { clock, redact, openTransport, onOutput });
  return { kind: "started", ended, close, sendInput: transport.sendInput };
}
