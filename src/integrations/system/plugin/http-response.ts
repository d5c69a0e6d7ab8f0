// Sends a plugin's HTTP call, and turns the answer into what the plugin may see of it, or into an error.
import { isUtf8 } from "node:buffer";
import { type Refusal, withHint } from "../../../core/refusal.ts";
import type { HttpResponse, ResponseHeader } from "../../../plugin/index.ts";
import type { JsonAnswer, JsonApi, JsonRequest } from "../../https/json.ts";
import { outsidePlugin, RefusalError } from "./call.ts";
import type { Connection } from "./http-request.ts";

export class HttpError extends RefusalError {
  override readonly name = "HttpError";
  readonly status: number | null;

  constructor(refusal: Refusal, status: number | undefined) {
    super(refusal);
    this.status = status ?? null;
  }
}

/** Any other header might hold a cookie or a credential. */
const visibleHeaders: readonly ResponseHeader[] = [
  "content-location",
  "content-range",
  "content-type",
  "etag",
  "last-modified",
  "link",
  "location",
  "operation-location",
  "retry-after",
  "x-next-page",
  "x-request-id",
  "x-total",
  "x-total-count",
  "x-total-pages",
];

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;
type Send = (request: JsonRequest) => Promise<JsonAnswer>;

/** Throws unless the status is 2xx or 404. */
export async function exchange<T>(connection: Connection, request: JsonRequest, send: Send): Promise<HttpResponse<T>> {
  const { api, signal } = connection;
  let headers: Headers = {};
  let isText = false;
  const onAnswer = (bytes: Buffer, received: Headers): void => {
    headers = received;
    // UTF-16 can be valid UTF-8, with a zero in every other byte.
    isText = isUtf8(bytes) && !bytes.includes(0);
  };
  const answer = await outsidePlugin(() => send({ ...request, onAnswer }));

  if (answer.kind === "answer") {
    const text = isText ? answer.text.replace(/^\uFEFF/, "") : null;
    return { status: answer.status, headers: pickHeaders(api, headers), body: answer.body as T | null, text };
  }
  if (signal.aborted) throw new Error("its function ended before an http call was answered; an await may be missing");
  throw new HttpError(answer.kind === "refused" ? answer.refusal : api.unreachable(answer.says), answer.status);
}

function pickHeaders(api: JsonApi, headers: Headers): HttpResponse["headers"] {
  const present = visibleHeaders.filter((name) => headers[name] !== undefined);
  return Object.fromEntries(present.map((name) => [name, api.redactHeader([headers[name]].flat().join(", "))]));
}

export function jsonOf<T>({ api, isBuiltIn }: Connection, response: HttpResponse<T> | null): T | null {
  if (response === null) return null;
  if (response.body !== null) return response.body;
  if (isBuiltIn) throw new HttpError(api.notUnderstood(), response.status);

  const { content, hint } = describeOtherContent(response);
  const refusal = api.unreachable(
    `it answered ${response.status} with ${content}, and the plugin expects JSON`,
    "wrong-api",
  );
  throw new HttpError(withHint(hint, refusal), response.status);
}

export function textOf({ api }: Connection, response: HttpResponse<unknown> | null): string | null {
  if (response === null) return null;
  if (response.text !== null) return response.text;

  const refusal = api.unreachable("its answer is no text in UTF-8", "wrong-api");
  throw new HttpError(withHint("Tell whoever maintains the plugin.", refusal), response.status);
}

/** It quotes nothing of the answer. */
function describeOtherContent({ headers, text }: HttpResponse<unknown>): Record<"content" | "hint", string> {
  const type = headers["content-type"] ?? "";
  const readAsText = "Tell whoever maintains the plugin: http.text and http.raw read such an answer.";
  const checkUrl = "It may be a proxy or a sign-in page. If this stays, the bot's admin must check the server's URL.";

  if (text === null) return { content: "bytes that are no text in UTF-8", hint: checkUrl };
  if (["", "null"].includes(text.trim())) return { content: "no value", hint: readAsText };
  if (/html/i.test(type)) return { content: "a web page", hint: checkUrl };
  if (/^\s*[[{]/.test(text) && /json/i.test(type)) return { content: "invalid JSON", hint: "Ask whoever runs it." };
  return { content: "plain text", hint: readAsText };
}
