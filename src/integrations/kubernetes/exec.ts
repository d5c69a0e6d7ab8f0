// Starts a command in a pod, and tells a call that surely ran nothing from one whose outcome is unknown.

import type { RandomBytes } from "../../core/ids.ts";
import { pathOf } from "../../core/kube/kube.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { ExecCall, ExecStart } from "../../core/ports/pod-exec.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import { readExecStream } from "./exec-stream.ts";
import { isRejection, statusSentence, toRefusal, unreachable } from "./refusals.ts";

interface ExecDeps {
  readonly api: Api;
  readonly clock: Clock;
  readonly random: RandomBytes;
}

/**
 * Only v5 can close standard input. The API server translates it to SPDY, and then writes the status itself
 * (apiserver pkg/util/proxy/streamtranslator.go). It passes v4 through, so that the status is the container runtime's
 * own. Only one is offered: a server without it refuses before anything runs.
 */
const protocolFor = ({ hasInput }: ExecCall): string => (hasInput ? "v5.channel.k8s.io" : "v4.channel.k8s.io");

export async function startExec({ api, clock, random }: ExecDeps, call: ExecCall): Promise<ExecStart> {
  const path = pathOf(call.pod, "exec");
  let blocker = null as Refusal | null;
  const answer = await api.upgrade({
    method: "GET",
    path: `${path}?${execQuery(call)}`,
    accept: "*/*",
    headers: {
      "sec-websocket-version": "13",
      "sec-websocket-key": Buffer.from(random(16)).toString("base64"),
      "sec-websocket-protocol": protocolFor(call),
    },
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
    // A gateway gives a 408 or a 5xx also after it has passed the call on.
    const isDefinite = (answer.status >= 400 && answer.status < 500 && answer.status !== 408) || isRejection(answer);
    if (isDefinite) return refused(toRefusal(api.cluster, answer, path));
    return unknown(`cluster ${api.cluster} answered ${answer.status} (${statusSentence(answer, path)})`);
  }
  if (answer.header("sec-websocket-protocol") === protocolFor(call))
    return readExecStream(answer.socket, { clock, onOutput: call.onOutput });
  answer.socket.destroy();
  return unknown(`cluster ${api.cluster} opened the stream, but not with ${protocolFor(call)}`);
}

function execQuery({ container, command, hasInput }: ExecCall): URLSearchParams {
  const query = new URLSearchParams({ container, stdout: "true", stderr: "true", ...(hasInput && { stdin: "true" }) });
  for (const word of command) query.append("command", word);
  return query;
}

const refused = (refusal: Refusal): ExecStart => ({ kind: "refused", refusal });
const unknown = (why: string): ExecStart => ({ kind: "unknown", says: `${why}, so the command may have started` });
