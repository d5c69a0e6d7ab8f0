// Passes a client's messages to the bot and the answers back, so that the tools exist once. It keeps nothing but the handshake.
import { INTERNAL_ERROR, type JSONRPCMessage, type Transport } from "@modelcontextprotocol/server";
import { at, isJsonObject, type Json, type JsonObject, textAt } from "../../core/json.ts";
import { Trouble } from "./bot.ts";
import type { Credentials } from "./credentials.ts";
import { type Handshake, messagesIn, post, type Sent, troubleOf } from "./exchange.ts";

/** Resolves when the client has gone. `tell` is for the person who reads the client's log. */
export async function relay(client: Transport, credentials: Credentials, tell: (line: string) => void): Promise<void> {
  const underWay = new Map<Json, AbortController>();
  const gone = new AbortController();
  let handshake: Handshake = {};

  const pass = async (message: JsonObject, cancelled: AbortSignal): Promise<void> => {
    const signal = AbortSignal.any([cancelled, gone.signal]);
    const isHandshake = message.method === "initialize";
    if (isHandshake) handshake = { name: textAt(message, "params", "clientInfo", "name") };
    const answers = await answersTo({ message, handshake, signal }, credentials).catch((error: unknown) => {
      const says = error instanceof Trouble ? error.message : `countersign mcp failed: ${String(error)}`;
      if (!signal.aborted) tell(says);
      return isRequest(message)
        ? [{ jsonrpc: "2.0", id: message.id, error: { code: INTERNAL_ERROR, message: says } }]
        : [];
    });
    if (isHandshake) handshake = { ...handshake, version: textAt(answers.at(-1), "result", "protocolVersion") };
    for (const answer of answers) if (!signal.aborted) await client.send(answer as JSONRPCMessage);
  };

  client.onmessage = (received) => {
    const message = received as JsonObject;
    if (message.method === "notifications/cancelled")
      return underWay.get(at(message, "params", "requestId") ?? null)?.abort();
    const call = new AbortController();
    if (isRequest(message)) underWay.set(message.id, call);
    void pass(message, call.signal)
      .catch(() => client.close())
      .finally(() => isRequest(message) && underWay.get(message.id) === call && underWay.delete(message.id));
  };
  client.onerror = (error) =>
    tell(error.name === "ZodError" ? "A line on the standard input is no JSON-RPC message." : error.message);
  const { promise: closed, resolve } = Promise.withResolvers<void>();
  client.onclose = resolve;
  await client.start();
  await closed;
  gone.abort();
  await credentials.settled();
}

const isRequest = (message: JsonObject): message is JsonObject & { readonly id: Json } =>
  message.method !== undefined && message.id !== undefined;

/** Sent again only after a 401, when the bot has done nothing with it. */
async function answersTo(sent: Sent, credentials: Credentials): Promise<readonly JsonObject[]> {
  const first = await credentials.current();
  const tried = await post(first, sent);
  const second = tried.status === 401 ? await credentials.after(first) : null;
  const answer = second === null ? tried : await post(second, sent);
  const { message } = sent;
  if (!isRequest(message) && answer.status < 300) return [];
  // What is refused before it is read has no id, and the client would wait for ever.
  const withId = (one: JsonObject) =>
    isJsonObject(one.error) && one.id == null ? { ...one, id: message.id ?? null } : one;
  const answers = messagesIn(answer).map(withId);
  if (isRequest(message) && answers.some(({ id, method }) => id === message.id && method === undefined)) return answers;
  throw troubleOf(answer, second ?? first);
}
