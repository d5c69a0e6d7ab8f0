// Speaks the channel protocol of `pods/exec` on an open WebSocket: the first byte of each message names its channel.
// Source: k8s.io/apimachinery pkg/util/remotecommand/constants.go.

import type { Duplex, Writable } from "node:stream";
import * as ws from "ws";
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../core/json/read-json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { ExecCall, ExecEnd, ExecStream } from "../../core/ports/pod-exec.ts";
import { visible } from "../../core/text/visible.ts";

const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;
/** Some load balancers cut a stream after 60 s of silence. */
const pingMs = 15_000;
/** Servers send 32 KiB at a time. */
const maxMessageBytes = 4 * 2 ** 20;
const maxStatusBytes = 64 * 1024;
/** Between two messages there may be any number of pings. Further chunks are left to the garbage collector. */
const maxFreedChunks = 64;

/** `ws` exports its framing for sockets that it did not open, but its types leave it out. */
interface Framing {
  readonly Receiver: new (options: { maxPayload: number }) => Writable;
  readonly Sender: new (
    socket: Duplex,
  ) => {
    send(data: Buffer, options: { binary: true; mask: true; fin: true }): void;
    ping(data: Buffer, mask: true): void;
    pong(data: Buffer, mask: true): void;
  };
}

export function readExecStream(
  socket: Duplex,
  { clock, onOutput }: { readonly clock: Clock } & Pick<ExecCall, "onOutput">,
): ExecStream {
  const { Receiver, Sender } = ws as unknown as Framing;
  const [receiver, sender] = [new Receiver({ maxPayload: maxMessageBytes }), new Sender(socket)];
  const { promise: ended, resolve } = Promise.withResolvers<ExecEnd>();
  const over = new AbortController();
  let status = Buffer.alloc(0);
  // Output may follow the status, so the result is read only when the stream ends.
  const close = (why: string): void => {
    over.abort("over");
    socket.destroy();
    resolve(parseStatus(tryJson(status.toString(), jsonLimits.usual)) ?? { kind: "lost", why });
  };
  const cut = (): void => close("The connection ended without a result.");
  receiver.on("message", (message: Buffer) => {
    if (over.signal.aborted) return;
    const [channel, data] = [message[0], message.subarray(1)];
    if (channel === channels.stdout) onOutput(data, "stdout");
    if (channel === channels.stderr) onOutput(data, "stderr");
    if (channel === channels.status && status.length < maxStatusBytes) status = Buffer.concat([status, data]);
  });
  receiver.on("ping", (data: Buffer) => sender.pong(Buffer.from(data), true));
  receiver.on("conclude", cut).on("error", cut).on("finish", cut);
  socket.on("close", () => receiver.end());
  socket.pipe(receiver);
  freeWhenRead(socket, receiver);
  if (socket.destroyed) cut();
  void keepAlive(clock, over.signal, () => sender.ping(Buffer.alloc(0), true));
  const send = (data: Buffer): void => sender.send(data, { binary: true, mask: true, fin: true });
  const sendInput = (text: string): void => {
    send(Buffer.concat([Buffer.of(channels.stdin), Buffer.from(text)]));
    send(Buffer.of(channels.close, channels.stdin));
  };
  return { kind: "started", ended, sendInput, close };
}

/**
 * Each read and each joined message is a new buffer outside the heap, and V8 lets some 64 MB of dead ones gather before
 * it collects. Once a message is complete, the receiver holds nothing of the earlier chunks, so they are freed at once.
 * These listeners must be the last ones.
 */
function freeWhenRead(socket: Duplex, receiver: Writable): void {
  const earlier: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => {
    if (earlier.length < maxFreedChunks) earlier.push(chunk);
  });
  receiver.on("message", (message: Buffer) => {
    // A part of a larger buffer, such as Node's pool, has other users.
    for (const { buffer, length } of [...earlier.splice(0), message])
      if (buffer instanceof ArrayBuffer && length > 0 && length === buffer.byteLength) buffer.transfer(0);
  });
}

async function keepAlive(clock: Clock, signal: AbortSignal, ping: () => void): Promise<void> {
  for (await clock.wait(pingMs, signal); !signal.aborted; await clock.wait(pingMs, signal)) ping();
}

/** What runc and crun, through containerd or CRI-O, and the kubelet say when no process was started. */
const notStarted = /OCI runtime exec failed|executable file .*not found|unable to upgrade connection: /;
const missingProgram = /executable file .*not found|no such file or directory/i;

/** Returns null without a whole Status. A failure without an exit code may come from any hop, while the process goes on. */
function parseStatus(status: Json | undefined): ExecEnd | null {
  if (textAt(status, "status") === "Success") return { kind: "exited", exitCode: 0 };
  if (textAt(status, "status") !== "Failure") return null;
  const cause = listAt(status, "details", "causes").find((item) => textAt(item, "reason") === "ExitCode");
  if (textAt(status, "reason") === "NonZeroExitCode" && /^-?[1-9]\d{0,9}$/.test(textAt(cause, "message")))
    return { kind: "exited", exitCode: Number(textAt(cause, "message")) };
  const message = textAt(status, "message");
  const why = `The cluster reported: “${visible(message.slice(-300))}”.`;
  return notStarted.test(message)
    ? { kind: "not-started", why, isMissing: missingProgram.test(message) }
    : { kind: "lost", why };
}
