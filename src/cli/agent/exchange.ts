// Posts one JSON-RPC message to the bot's `/mcp` or `/pipelines` and reads the answer, using MCP's Streamable HTTP transport.
import { text as readText } from "node:stream/consumers";
import { createParser } from "eventsource-parser";
import { resourceUrl } from "../../core/config/agent-oauth.ts";
import { at, isJsonObject, type JsonObject, textAt } from "../../core/json/json.ts";
import { pipelinesPath } from "../../core/records/pipeline.ts";
import { type BotResponse, callBot, parseJsonBody } from "./bot-client.ts";
import type { Credential } from "./credentials.ts";

/** The values that a 2025 client sends once, in `initialize`. The bot keeps no session, so each call repeats them. */
export interface Handshake {
  readonly version?: string;
  readonly name?: string;
}

/** Specification 2026-07-28, SEP-2243, and the tasks extension: the parameter that `Mcp-Name` repeats. */
const nameParameters: ReadonlyMap<string, string> = new Map([
  ...["tools/call", "prompts/get"].map((method) => [method, "name"] as const),
  ...["tasks/get", "tasks/update", "tasks/cancel"].map((method) => [method, "taskId"] as const),
  ["resources/read", "uri"],
]);

const toAscii = (text: string): string => text.replace(/[^\x20-\x7e]+/g, "-").slice(0, 200);

export function requestHeaders(message: JsonObject, handshake: Handshake): Record<string, string> {
  const version = textAt(message, "params", "_meta", "io.modelcontextprotocol/protocolVersion");
  if (version === "") {
    return {
      ...(handshake.version && { "mcp-protocol-version": toAscii(handshake.version) }),
      ...(handshake.name && { "x-countersign-client": toAscii(handshake.name) }),
    };
  }
  const method = textAt(message, "method");
  const field = nameParameters.get(method);
  const name = field === undefined ? undefined : at(message, "params", field);
  const baseHeaders = { "mcp-protocol-version": toAscii(version), "mcp-method": toAscii(method) };
  return typeof name === "string" ? { ...baseHeaders, "mcp-name": headerValue(name) } : baseHeaders;
}

function headerValue(text: string): string {
  const isPlain = /^[\x20-\x7e]+$/.test(text) && text === text.trim() && !text.startsWith("=?base64?");
  return isPlain ? text : `=?base64?${Buffer.from(text).toString("base64")}?=`;
}

/** `get_plan` waits for 30 seconds, and a proposal for its dry runs. A subscription lasts until it is cancelled. */
const answerTimeoutMs = 120_000;

export interface McpCall {
  readonly message: JsonObject;
  readonly handshake: Handshake;
  /** Closes the connection, which is how a call is cancelled over HTTP. */
  readonly signal: AbortSignal;
  /** Called with each JSON-RPC message of the answer as it arrives, except for a 401. */
  readonly heard: (message: JsonObject) => void;
}

export function postMcpMessage(
  { origin, token, isPipeline }: Credential,
  { message, handshake, signal, heard }: McpCall,
): Promise<BotResponse> {
  const contentHeaders = { "content-type": "application/json", accept: "application/json, text/event-stream" };
  const timeouts = message.method === "subscriptions/listen" ? [] : [AbortSignal.timeout(answerTimeoutMs)];
  const request = {
    method: "POST",
    headers: { ...requestHeaders(message, handshake), ...contentHeaders, authorization: `Bearer ${token}` },
    body: JSON.stringify(message),
    signal: AbortSignal.any([signal, ...timeouts]),
  } as const;
  const handleText = (text: string): string => {
    const parsed = parseJsonBody(text);
    if (isJsonObject(parsed) && parsed.jsonrpc === "2.0") heard(parsed);
    return text;
  };
  return callBot(isPipeline ? `${origin}${pipelinesPath}` : resourceUrl(origin), request, async (answer) => {
    if (answer.statusCode === 401) return readText(answer);
    const isEvents = answer.headers["content-type"]?.toLowerCase().startsWith("text/event-stream") === true;
    if (!isEvents) return handleText(await readText(answer));
    const events = createParser({ onEvent: ({ data }) => void handleText(data) });
    for await (const chunk of answer.setEncoding("utf8")) events.feed(chunk);
    return "";
  });
}
