// Relays an MCP client's messages to the bot and the answers back, so that the tools are defined only once.
// It keeps no state but the handshake.
import { INTERNAL_ERROR, type JSONRPCMessage, type Transport } from "@modelcontextprotocol/server";
import { at, isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import { ActionableError } from "./bot-client.ts";
import type { Credential, Credentials } from "./credentials.ts";
import { type Handshake, type McpCall, post } from "./exchange.ts";
import { errorFromResponse } from "./http-errors.ts";

/** Resolves when the client has gone. `tell` is for the person who reads the client's log. */
export async function relay(client: Transport, credentials: Credentials, tell: (line: string) => void): Promise<void> {
  const underWay = new Map<Json, AbortController>();
  const passing = new Set<Promise<void>>();
  const gone = new AbortController();
  let handshake: Handshake = {};

  const pass = async (message: JsonObject, cancelled: AbortSignal): Promise<void> => {
    const signal = AbortSignal.any([cancelled, gone.signal]);
    const isHandshake = message.method === "initialize";
    if (isHandshake) handshake = { name: textAt(message, "params", "clientInfo", "name") };
    const onAnswer = (answer: JsonObject): void => {
      if (isHandshake) handshake = { ...handshake, version: textAt(answer, "result", "protocolVersion") };
      if (!signal.aborted) client.send(answer as JSONRPCMessage).catch(() => client.close());
    };
    await exchange({ message, handshake, signal, heard: onAnswer }, credentials).catch((error: unknown) => {
      const text = error instanceof ActionableError ? error.message : `countersign mcp failed: ${String(error)}`;
      if (!signal.aborted) tell(text);
      if (isRequest(message))
        onAnswer({ jsonrpc: "2.0", id: message.id, error: { code: INTERNAL_ERROR, message: text } });
    });
  };

  client.onmessage = (received) => {
    const message = received as JsonObject;
    if (message.method === "notifications/cancelled")
      return underWay.get(at(message, "params", "requestId") ?? null)?.abort();
    const call = new AbortController();
    const id = isRequest(message) ? message.id : undefined;
    if (id !== undefined) underWay.set(id, call);
    const passed = pass(message, call.signal).then(() => {
      if (id !== undefined && underWay.get(id) === call) underWay.delete(id);
      passing.delete(passed);
    });
    passing.add(passed);
  };
  client.onerror = (error) =>
    tell(error.name === "ZodError" ? "A line on the standard input is no JSON-RPC message." : error.message);
  const { promise: closed, resolve } = Promise.withResolvers<void>();
  client.onclose = resolve;
  await client.start();
  await closed;
  gone.abort();
  // Waits for a running token refresh: interrupting it would lose the only valid refresh token.
  await Promise.all(passing);
}

const isRequest = (message: JsonObject): message is JsonObject & { readonly id: Json } =>
  message.method !== undefined && message.id !== undefined;

/** Rejects unless a request was answered. It is sent again only after a 401, when the bot has done nothing with it. */
async function exchange({ heard, ...sent }: McpCall, credentials: Credentials): Promise<void> {
  const { message } = sent;
  let isAnswered = false;
  const hear = (object: JsonObject): void => {
    if (!isRequest(message) || isAnswered) return;
    // An error for a request that was never read has no id, and the client would wait for ever.
    const answer = isJsonObject(object.error) ? { ...object, id: object.id ?? message.id } : object;
    isAnswered = answer.method === undefined && answer.id === message.id;
    heard(answer);
  };
  const send = (credential: Credential) =>
    post(credential, { ...sent, heard: hear }).catch((error: unknown) => (isAnswered ? null : Promise.reject(error)));
  const first = await credentials.current();
  const tried = await send(first);
  const second = tried?.status === 401 ? await credentials.after(first) : null;
  const answer = second === null ? tried : await send(second);
  if (answer === null || (isRequest(message) ? isAnswered : answer.status < 300)) return;
  throw errorFromResponse(answer, second ?? first);
}
