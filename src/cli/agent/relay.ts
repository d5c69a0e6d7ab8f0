// Relays an MCP client's messages to the bot and the answers back, so that the tools are defined only once.
// It keeps no state but the handshake.
import { INTERNAL_ERROR, type JSONRPCMessage, type Transport } from "@modelcontextprotocol/server";
import { at, isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import { ActionableError } from "./bot-client.ts";
import type { Credential, Credentials } from "./credentials.ts";
import { type Handshake, type McpCall, postMcpMessage } from "./exchange.ts";
import { errorFromResponse } from "./http-errors.ts";

/** Resolves when the client has disconnected. `log` writes a line to the client's log. */
export async function relay(client: Transport, credentials: Credentials, log: (line: string) => void): Promise<void> {
  const callsById = new Map<Json, AbortController>();
  const pending = new Set<Promise<void>>();
  const disconnected = new AbortController();
  let handshake: Handshake = {};

  const forward = async (message: JsonObject, cancelled: AbortSignal): Promise<void> => {
    const signal = AbortSignal.any([cancelled, disconnected.signal]);
    const isHandshake = message.method === "initialize";
    if (isHandshake) handshake = { name: textAt(message, "params", "clientInfo", "name") };
    const onAnswer = (answer: JsonObject): void => {
      if (isHandshake) handshake = { ...handshake, version: textAt(answer, "result", "protocolVersion") };
      if (!signal.aborted) client.send(answer as JSONRPCMessage).catch(() => client.close());
    };
    await exchange({ message, handshake, signal, heard: onAnswer }, credentials).catch((error: unknown) => {
      const text = error instanceof ActionableError ? error.message : `countersign mcp failed: ${String(error)}`;
      if (!signal.aborted) log(text);
      if (isRequest(message))
        onAnswer({ jsonrpc: "2.0", id: message.id, error: { code: INTERNAL_ERROR, message: text } });
    });
  };

  client.onmessage = (received) => {
    const message = received as JsonObject;
    if (message.method === "notifications/cancelled")
      return callsById.get(at(message, "params", "requestId") ?? null)?.abort();
    const call = new AbortController();
    const id = isRequest(message) ? message.id : undefined;
    if (id !== undefined) callsById.set(id, call);
    const forwarded = forward(message, call.signal).then(() => {
      if (id !== undefined && callsById.get(id) === call) callsById.delete(id);
      pending.delete(forwarded);
    });
    pending.add(forwarded);
  };
  client.onerror = (error) =>
    log(error.name === "ZodError" ? "A line on the standard input is no JSON-RPC message." : error.message);
  const { promise: closed, resolve } = Promise.withResolvers<void>();
  client.onclose = resolve;
  await client.start();
  await closed;
  disconnected.abort();
  // Waits for a running token refresh: interrupting it would lose the only valid refresh token.
  await Promise.all(pending);
}

const isRequest = (message: JsonObject): message is JsonObject & { readonly id: Json } =>
  message.method !== undefined && message.id !== undefined;

/** Rejects if a request gets no answer. It resends only after a 401, because then the bot has done nothing with it. */
async function exchange({ heard, ...call }: McpCall, credentials: Credentials): Promise<void> {
  const { message } = call;
  let isAnswered = false;
  const onMessage = (object: JsonObject): void => {
    if (!isRequest(message) || isAnswered) return;
    // An error for a request that was never read has no id, and the client would wait forever.
    const answer = isJsonObject(object.error) ? { ...object, id: object.id ?? message.id } : object;
    isAnswered = answer.method === undefined && answer.id === message.id;
    heard(answer);
  };
  const send = (credential: Credential) =>
    postMcpMessage(credential, { ...call, heard: onMessage }).catch((error: unknown) =>
      isAnswered ? null : Promise.reject(error),
    );
  const first = await credentials.current();
  const firstResponse = await send(first);
  const second = firstResponse?.status === 401 ? await credentials.after(first) : null;
  const answer = second === null ? firstResponse : await send(second);
  if (answer === null || (isRequest(message) ? isAnswered : answer.status < 300)) return;
  throw errorFromResponse(answer, second ?? first);
}
