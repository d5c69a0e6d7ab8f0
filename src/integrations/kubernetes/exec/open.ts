// Opens a stream of `pods/exec`, and tells a call that surely ran nothing from one whose outcome is unknown.

import type { Duplex } from "node:stream";
import type { RandomBytes } from "../../../core/ids.ts";
import { pathOf } from "../../../core/kube/kube.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { ExecCall, NotOpened } from "../../../core/ports/pod-exec.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Api } from "../api.ts";
import { unreachable } from "../refusals.ts";
import type { ApiRequest } from "../request.ts";
import { findNotStarted, formatCause } from "./failure.ts";

export interface ExecDeps {
  readonly api: Api;
  readonly clock: Clock;
  readonly random: RandomBytes;
}

/**
 * The API server passes v4 through, so the status is the container runtime's own. It translates v5, and then reports a
 * lost node as a success (apiserver pkg/util/proxy/streamtranslator.go). Only v4 is offered: a server without it refuses
 * before anything runs.
 */
const protocol = "v4.channel.k8s.io";

interface Handshake {
  readonly request: Pick<ApiRequest, "method" | "upgrade" | "headers">;
  /** The header in which the server names the protocol. */
  readonly answeredIn: string;
}

export const spdyHandshake: Handshake = {
  request: { method: "POST", upgrade: "SPDY/3.1", headers: { "x-stream-protocol-version": protocol } },
  answeredIn: "x-stream-protocol-version",
};

export function webSocketHandshake(random: RandomBytes): Handshake {
  const key = Buffer.from(random(16)).toString("base64");
  const headers = { "sec-websocket-version": "13", "sec-websocket-key": key, "sec-websocket-protocol": protocol };
  return { request: { method: "GET", upgrade: "websocket", headers }, answeredIn: "sec-websocket-protocol" };
}

interface StreamCall extends Omit<ExecCall, "hasInput" | "onOutput"> {
  readonly handshake: Handshake;
  readonly channels: readonly ("stdin" | "stdout" | "stderr" | "tty")[];
}

interface Opened {
  readonly kind: "opened";
  readonly socket: Duplex;
}

export async function openExecSocket(api: Api, call: StreamCall): Promise<Opened | NotOpened> {
  const path = pathOf(call.pod, "exec");
  const { request, answeredIn } = call.handshake;
  let blocker = null as Refusal | null;
  const answer = await api.upgrade({
    ...request,
    path: `${path}?${execQuery(call)}`,
    accept: "*/*",
    requestId: call.requestId,
    deadlineMs: call.deadlineMs,
    mayStillSend: async () => {
      blocker = await call.checkBeforeSend();
      return blocker === null;
    },
  });
  if (blocker !== null) return refused(blocker);
  if (isRefusal(answer)) return refused(answer);
  if (answer.kind === "no-answer")
    return answer.mayHaveLanded
      ? unknown(`cluster ${api.cluster} did not answer (${answer.message})`)
      : refused(unreachable(api.cluster, answer));
  if (answer.kind === "answer") {
    const refusal = findNotStarted(api.cluster, answer, path);
    if (refusal !== null) return refused(refusal);
    return unknown(`cluster ${api.cluster} answered ${answer.status} (${formatCause(answer, path)})`);
  }
  if (answer.header(answeredIn) === protocol) return { kind: "opened", socket: answer.socket };
  answer.socket.destroy();
  return unknown(`cluster ${api.cluster} opened the stream, but not with ${protocol}`);
}

function execQuery({ container, command, channels }: StreamCall): URLSearchParams {
  const query = new URLSearchParams({ container });
  for (const channel of channels) query.set(channel, "true");
  for (const word of command) query.append("command", word);
  return query;
}

const refused = (refusal: Refusal): NotOpened => ({ kind: "refused", refusal });
const unknown = (why: string): NotOpened => ({ kind: "unknown", says: `${why}, so the command may have started` });
