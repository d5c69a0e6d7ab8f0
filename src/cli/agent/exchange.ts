// One JSON-RPC message to the bot's `/mcp` and what comes back, by MCP's Streamable HTTP binding.
import { resourceOf } from "../../core/agent-oauth.ts";
import { at, isJsonObject, type JsonObject, textAt } from "../../core/json.ts";
import { type Answer, callBot, jsonIn, printable, Trouble } from "./bot.ts";
import type { Credential } from "./credentials.ts";

/** What a client of 2025 says once, in `initialize`; the bot keeps no session, so each call repeats it. */
export interface Handshake {
  readonly version?: string;
  readonly name?: string;
}

/** Specification 2026-07-28, SEP-2243, and the tasks extension: the parameter that `Mcp-Name` repeats. */
const namedBy: ReadonlyMap<string, string> = new Map([
  ...["tools/call", "prompts/get"].map((method) => [method, "name"] as const),
  ...["tasks/get", "tasks/update", "tasks/cancel"].map((method) => [method, "taskId"] as const),
  ["resources/read", "uri"],
]);

const ascii = (text: string): string => text.replace(/[^\x20-\x7e]+/g, "-").slice(0, 200);

export function headersOf(message: JsonObject, handshake: Handshake): Record<string, string> {
  const version = textAt(message, "params", "_meta", "io.modelcontextprotocol/protocolVersion");
  if (version === "") {
    return {
      ...(handshake.version && { "mcp-protocol-version": ascii(handshake.version) }),
      ...(handshake.name && { "x-countersign-client": ascii(handshake.name) }),
    };
  }
  const method = textAt(message, "method");
  const field = namedBy.get(method);
  const name = field === undefined ? undefined : at(message, "params", field);
  const always = { "mcp-protocol-version": ascii(version), "mcp-method": ascii(method) };
  return typeof name === "string" ? { ...always, "mcp-name": headerValue(name) } : always;
}

function headerValue(text: string): string {
  const isPlain = /^[\x20-\x7e]+$/.test(text) && text === text.trim() && !text.startsWith("=?base64?");
  return isPlain ? text : `=?base64?${Buffer.from(text).toString("base64")}?=`;
}

/** `get_plan` waits for 30 seconds, and a proposal for its dry runs. */
const answerWithinMs = 120_000;

export interface Sent {
  readonly message: JsonObject;
  readonly handshake: Handshake;
  /** Closes the connection, which is how a call is cancelled over HTTP. */
  readonly signal: AbortSignal;
}

export function post({ origin, token }: Credential, { message, handshake, signal }: Sent): Promise<Answer> {
  const types = { "content-type": "application/json", accept: "application/json, text/event-stream" };
  return callBot(resourceOf(origin), {
    method: "POST",
    headers: { ...headersOf(message, handshake), ...types, authorization: `Bearer ${token}` },
    body: JSON.stringify(message),
    signal: AbortSignal.any([signal, AbortSignal.timeout(answerWithinMs)]),
  });
}

/** The bot sends each answer whole, as JSON or as server-sent events. */
export function messagesIn({ headers, text }: Answer): readonly JsonObject[] {
  const isEvents = headers.get("content-type")?.toLowerCase().startsWith("text/event-stream") === true;
  const bodies = isEvents ? text.replace(/\r\n?/g, "\n").split("\n\n").map(dataOf) : [text];
  return bodies.map(jsonIn).filter((one): one is JsonObject => isJsonObject(one) && one.jsonrpc === "2.0");
}

function dataOf(event: string): string {
  const lines = event.split("\n").filter((line) => line.startsWith("data:"));
  return lines.map((line) => line.slice("data:".length)).join("\n");
}

/** For an answer that holds no JSON-RPC response. */
export function troubleOf({ status, headers, text }: Answer, { origin, token, anew }: Credential): Trouble {
  const body = jsonIn(text);
  const says = printable(textAt(body, "error_description").replaceAll(token, "[redacted]"));
  const told = (...sentences: readonly string[]) => new Trouble(sentences.filter(Boolean).join(" "));
  const bot = `The bot at ${origin}`;
  if (status === 401) return told(`${bot} refused your token.`, says, anew);
  if (status === 403 && headers.get("www-authenticate")?.includes("insufficient_scope") === true)
    return told(says || "The access token lacks a scope.", "This call needs it.", anew.replace(" --scope read", ""));
  if (status >= 300 && status < 400)
    return told(
      `${bot} answered with a redirect, which a token never follows. If it has moved, type: countersign login NEW-ADDRESS`,
    );
  if (status === 404)
    return told(`${bot} has no /mcp. Its admin must add “agents” to its configuration and let the path through.`);
  if (status === 413) return told(`${bot} refused the call as too large. Send less at once.`);
  const isPassing = status >= 500 || status === 429;
  return told(
    `${bot} answered with HTTP ${status}.`,
    says || (isPassing ? "Try again in a minute." : "That is no answer of MCP."),
  );
}
