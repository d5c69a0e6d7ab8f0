// Reads a command's output and its status from an open stream of `pods/exec`, and keeps that stream alive.

import type { Duplex } from "node:stream";
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { ExecCall, ExecEnd, ExecStream } from "../../../core/ports/pod-exec.ts";
import type { Redact } from "../../../core/secrets/redact-output.ts";
import { visible } from "../../../core/text/visible.ts";
import type { OpenTransport } from "./transport.ts";

/** Some load balancers cut a stream after 60 s of silence. */
const pingMs = 15_000;
const maxStatusBytes = 64 * 1024;

interface StreamOptions<T> extends Pick<ExecCall, "onOutput"> {
  readonly clock: Clock;
  /** For the runtime's error, which may quote the container's variables. */
  readonly redact: Redact;
  readonly openTransport: OpenTransport<T>;
}

interface OpenStream<T> extends Pick<ExecStream, "ended" | "close"> {
  readonly transport: T;
}

export function readExecStream<T extends { ping(): void }>(
  socket: Duplex,
  { clock, redact, openTransport, onOutput }: StreamOptions<T>,
): OpenStream<T> {
  const { promise: ended, resolve } = Promise.withResolvers<ExecEnd>();
  const over = new AbortController();
  let status = Buffer.alloc(0);
  // Output may follow the status, so the result is read only when the stream ends.
  const close = (why: string): void => {
    over.abort("over");
    socket.destroy();
    resolve(parseStatus(tryJson(status.toString(), jsonLimits.usual), redact) ?? { kind: "lost", why });
  };
  const onEnd = (): void => close("The connection ended without a result.");
  const transport = openTransport(socket, {
    onData(channel, data) {
      if (over.signal.aborted) return;
      if (channel !== "status") onOutput(data, channel);
      else if (status.length < maxStatusBytes) status = Buffer.concat([status, data]);
    },
    onEnd,
  });
  if (socket.destroyed) onEnd();
  void keepAlive(clock, over.signal, transport.ping);
  return { ended, close, transport };
}

async function keepAlive(clock: Clock, signal: AbortSignal, ping: () => void): Promise<void> {
  for (await clock.wait(pingMs, signal); !signal.aborted; await clock.wait(pingMs, signal)) ping();
}

/** What runc and crun, through containerd or CRI-O, and the kubelet say when no process was started. */
const notStarted = /OCI runtime exec failed|executable file .*not found|unable to upgrade connection: /;
const missingProgram = /executable file .*not found|no such file or directory/i;

/** Returns null without a whole Status. A failure without an exit code may come from any hop, while the process goes on. */
function parseStatus(status: Json | undefined, redact: Redact): ExecEnd | null {
  if (textAt(status, "status") === "Success") return { kind: "exited", exitCode: 0 };
  if (textAt(status, "status") !== "Failure") return null;
  const cause = listAt(status, "details", "causes").find((item) => textAt(item, "reason") === "ExitCode");
  if (textAt(status, "reason") === "NonZeroExitCode" && /^-?[1-9]\d{0,9}$/.test(textAt(cause, "message")))
    return { kind: "exited", exitCode: Number(textAt(cause, "message")) };
  const message = textAt(status, "message");
  const why = `The cluster reported: “${visible(redact(message).slice(-300))}”.`;
  return notStarted.test(message)
    ? { kind: "not-started", why, isMissing: missingProgram.test(message) }
    : { kind: "lost", why };
}
