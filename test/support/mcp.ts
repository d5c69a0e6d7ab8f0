// Sends raw MCP requests, including ones a correct client would not send, and takes responses apart.
import assert from "node:assert/strict";
import { at, type Json, type JsonObject, textAt } from "../../src/core/json/json.ts";

export interface McpCaller {
  readonly url: string;
  readonly token: string;
  /** Default: 2026-07-28. */
  readonly era?: "2025";
  readonly capabilities?: JsonObject;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export const withTasks = { extensions: { "io.modelcontextprotocol/tasks": {} } };

export interface McpResponse {
  readonly status: number;
  readonly headers: Headers;
  /** The last message, where several came as events. */
  readonly json: Json;
}

export async function post(
  { url, token, headers, signal }: McpCaller,
  body: string | Uint8Array,
): Promise<McpResponse> {
  const usual = { "content-type": "application/json", accept: "application/json, text/event-stream" };
  const all = { ...usual, authorization: `Bearer ${token}`, ...headers };
  const response = await fetch(url, { method: "POST", headers: all, body, signal: signal ?? null });
  const text = await response.text();
  const last = [...text.matchAll(/^data: (.+)$/gm)].at(-1)?.[1] ?? text;
  return { status: response.status, headers: response.headers, json: last === "" ? null : JSON.parse(last) };
}

export function rpc(speaker: McpCaller, method: string, params: JsonObject = {}): Promise<McpResponse> {
  const message = { jsonrpc: "2.0", id: 1, method, params };
  if (speaker.era === "2025") {
    const headers = { "mcp-protocol-version": "2025-11-25", ...speaker.headers };
    return post({ ...speaker, headers }, JSON.stringify(message));
  }
  const name = textAt(params, "name") || textAt(params, "taskId");
  const headers = { "mcp-protocol-version": "2026-07-28", "mcp-method": method, ...(name && { "mcp-name": name }) };
  const _meta = {
    "io.modelcontextprotocol/protocolVersion": "2026-07-28",
    "io.modelcontextprotocol/clientInfo": { name: "claude-code", version: "1" },
    "io.modelcontextprotocol/clientCapabilities": speaker.capabilities ?? {},
  };
  const body = JSON.stringify({ ...message, params: { ...params, _meta } });
  return post({ ...speaker, headers: { ...headers, ...speaker.headers } }, body);
}

/** The result of a request that has one. */
export async function resultOf(speaker: McpCaller, method: string, params: JsonObject = {}): Promise<Json> {
  const { json } = await rpc(speaker, method, params);
  return at(json, "result") ?? assert.fail(JSON.stringify(json));
}

export const callTool = (speaker: McpCaller, name: string, args: JsonObject = {}): Promise<Json> =>
  resultOf(speaker, "tools/call", { name, arguments: args });

export const textOf = (result: Json): string => textAt(result, "content", 0, "text");

export const refusalOf = (result: Json): string | undefined =>
  at(result, "isError") === true ? /^Refused: (\S+)\n/.exec(textOf(result))?.[1] : undefined;

export const cursorOf = (result: Json): string | undefined =>
  /^Page .* with cursor "(.+)"\.$/m.exec(textOf(result))?.[1];

/** Fails unless the text has one block, in which every line is marked. */
export function splitUntrusted(text: string): { readonly inside: readonly string[]; readonly outside: string } {
  const lines = text.split(/\r\n|[\n\r\v\f\u0085\u2028\u2029]/);
  const [from = -1, to = -1, ...more] = lines.flatMap((line, index) => (/^<\/?untrusted/.test(line) ? [index] : []));
  assert.deepEqual([more, lines[to]], [[], lines[from]?.replace("<", "</")], text);
  const inside = lines.slice(from + 1, to);
  for (const line of inside) assert.match(line, /^[|>+] /);
  return { inside, outside: [...lines.slice(0, from), ...lines.slice(to + 1)].join("\n") };
}
