// Hands the calls of the product's Kubernetes client to the sample cluster's routes, in place of HTTP.

import type { ServerResponse } from "node:http";
import { PassThrough } from "node:stream";
import type { Answer, Backend } from "../../../demo/cluster/call.ts";
import { readRequest } from "../../../demo/cluster/request.ts";
import { route } from "../../../demo/cluster/route.ts";
import { ApiError } from "../../../demo/cluster/status.ts";
import type { Http } from "../../../src/integrations/kubernetes/api.ts";
import type { ApiRequest } from "../../../src/integrations/kubernetes/request.ts";
import { type BotProcess, never } from "./process.ts";

/** Runs a write of the request with this id. */
export type OnWrite = <T>(request: string, write: () => T) => Promise<T>;

const user = { name: "countersign", uid: "", groups: ["system:masters"], extra: {} };
const writeMs = 30;

export function createTransport({ clock, meter, dead }: BotProcess, backend: Backend, onWrite: OnWrite): Http {
  const header = (name: string): string => (name === "date" ? new Date(clock.now()).toUTCString() : "");
  const call = (request: ApiRequest, response?: PassThrough) => {
    meter.calls += 1;
    return meter.outside(() => {
      const answer = answerTo(backend, request, response);
      if (answer.kind === "streamed") return { status: 200, text: "" };
      return { status: answer.code, text: JSON.stringify(answer.body) };
    });
  };
  return {
    async send(request) {
      const isWrite = request.method !== "GET" && !request.query?.dryRun && !request.path.endsWith("reviews");
      if (isWrite) await clock.wait(writeMs);
      if (dead.aborted) return never();
      const { status, text } = isWrite ? await onWrite(request.requestId ?? "", () => call(request)) : call(request);
      return dead.aborted ? never() : { kind: "answer", status, header, text, body: JSON.parse(text) };
    },
    async open(request) {
      if (dead.aborted) return never();
      const chunks = Object.assign(new PassThrough(), { writeHead() {}, flushHeaders() {} });
      // A watch stays open all day, also through the hours that are skipped.
      const query = { ...request.query, timeoutSeconds: "172800", allowWatchBookmarks: "false" };
      const { status, text } = call({ ...request, query }, chunks);
      if (text !== "") chunks.end(text);
      const cancel = (): void => void chunks.end();
      for (const signal of [request.signal, dead]) signal?.addEventListener("abort", cancel);
      if (request.signal?.aborted) cancel();
      return { kind: "stream", status, header, chunks, cancel };
    },
    upgrade: () => Promise.reject(new Error("the simulation runs no commands in pods")),
  };
}

function answerTo(backend: Backend, request: ApiRequest, stream: PassThrough | undefined): Answer {
  const { method, path, contentType = "", accept = "application/json", body = "" } = request;
  const info = readRequest(method, `${path}?${new URLSearchParams(request.query)}`);
  const response = stream as unknown as ServerResponse;
  const parts = { query: info.query, user, userAgent: "countersign/0", contentType, accept, body, response };
  try {
    return route(backend, info, { ...parts, warnings: [] });
  } catch (error) {
    if (error instanceof ApiError) return { kind: "json", code: error.code, body: error.status };
    throw error;
  }
}
