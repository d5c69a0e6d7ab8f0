// Starts a command in a pod, and tells a call that surely ran nothing from one whose outcome is unknown.

import type { RandomBytes } from "../../../core/ids.ts";
import { pathOf } from "../../../core/kube/kube.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { ExecCall, ExecStart } from "../../../core/ports/pod-exec.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Api } from "../api.ts";
import { unreachable } from "../refusals.ts";
import type { ApiRequest } from "../request.ts";
import { findNotStarted, formatCause } from "./failure.ts";
import { openSpdy } from "./spdy.ts";
import { readExecStream } from "./stream.ts";
import type { OpenTransport } from "./transport.ts";
import { openWebSocket } from "./websocket.ts";

interface ExecDeps {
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
  readonly openTransport: OpenTransport;
}

/** More proxies pass WebSocket, but there v4 can't close standard input. */
function chooseHandshake({ hasInput }: ExecCall, random: RandomBytes): Handshake {
  if (hasInput) {
    const headers = { "x-stream-protocol-version": protocol };
    const request = { method: "POST", upgrade: "SPDY/3.1", headers } as const;
    return { request, answeredIn: "x-stream-protocol-version", openTransport: openSpdy };
  }
  const key = Buffer.from(random(16)).toString("base64");
  const headers = { "sec-websocket-version": "13", "sec-websocket-key": key, "sec-websocket-protocol": protocol };
  const request = { method: "GET", upgrade: "websocket", headers } as const;
  return { request, answeredIn: "sec-websocket-protocol", openTransport: openWebSocket };
}

export async function startExec({ api, clock, random }: ExecDeps, call: ExecCall): Promise<ExecStart> {
  const path = pathOf(call.pod, "exec");
  const { request, answeredIn, openTransport } = chooseHandshake(call, random);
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
  if (answer.header(answeredIn) === protocol)
    return readExecStream(answer.socket, { clock, openTransport, onOutput: call.onOutput });
  answer.socket.destroy();
  return unknown(`cluster ${api.cluster} opened the stream, but not with ${protocol}`);
}

function execQuery({ container, command, hasInput }: ExecCall): URLSearchParams {
  const query = new URLSearchParams({ container, stdout: "true", stderr: "true", ...(hasInput && { stdin: "true" }) });
  for (const word of command) query.append("command", word);
  return query;
}

const refused = (refusal: Refusal): ExecStart => ({ kind: "refused", refusal });
const unknown = (why: string): ExecStart => ({ kind: "unknown", says: `${why}, so the command may have started` });
