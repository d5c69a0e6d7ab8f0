// Calls the bot for `countersign ops`, and tries again after a rate limit, a restart or a lost answer.

import { at, isJsonObject, type Json, type JsonObject } from "../../core/json/json.ts";
import type { RefusedAnswer, TerminalAnswer, TerminalMethods } from "../../core/ports/terminal.ts";
import { ActionableError, type BotResponse, parseJsonBody, TemporaryError } from "../agent/bot-client.ts";
import type { Credential, Credentials } from "../agent/credentials.ts";
import { postMcpMessage } from "../agent/exchange.ts";
import { errorFromResponse } from "../agent/http-errors.ts";
import type { Terminal } from "./terminal.ts";

export interface NoAnswer {
  readonly kind: "no-answer";
  readonly message: string;
  readonly isTemporary: boolean;
  /** The bot may have acted on the call. */
  readonly isLost: boolean;
  /** No connection was made. */
  readonly isUnreached?: boolean;
}

export interface Patience {
  /** The sum of the pauses between tries. */
  readonly ms: number;
  /** No further try begins after it. */
  readonly stop: AbortSignal;
  /** Hangs up. */
  readonly abort: AbortSignal;
  /** The bot has not answered yet, so its address may be wrong. */
  readonly isFirstCall?: true;
}

/** `wasLost`: the bot may have acted on a try whose answer never came. */
export type Call = <Method extends keyof TerminalMethods>(
  method: Method,
  params: TerminalMethods[Method],
  patience: Patience,
) => Promise<{ readonly answer: TerminalAnswer | NoAnswer; readonly wasLost: boolean }>;

const pauseMs = { refused: 5_000, "no-answer": 2_000 };

interface Connection {
  readonly credentials: Credentials;
  readonly wait: Terminal["wait"];
  readonly say: (text: string) => void;
}

export function connect(connection: Connection): Call {
  return (method, params, patience) => {
    const message = { jsonrpc: "2.0", id: 1, method, params: toParams(params) };
    return callPatiently(connection, message, patience);
  };
}

/** They are JSON, but an interface does not say so to the compiler. */
const toParams = (params: object): JsonObject => Object.fromEntries(Object.entries(params));

async function callPatiently(
  { credentials, wait, say }: Connection,
  message: JsonObject,
  { ms, stop, abort, isFirstCall }: Patience,
): ReturnType<Call> {
  let wasLost = false;
  let waitedMs = 0;
  const said = new Set<string>();

  for (let isFirstTry = true; ; isFirstTry = false) {
    const answer = await callOnce(credentials, message, abort);
    wasLost ||= answer.kind === "no-answer" && answer.isLost;
    if (!("isTemporary" in answer)) return { answer, wasLost };

    // The bot ends the wait for an adoption itself, so that time does not count.
    const cause = causeOf(answer);
    if (cause === "not-adopted") waitedMs = 0;

    const isOutOfReach = isFirstCall === true && isFirstTry && wasUnreached(answer);
    const givesUp = !answer.isTemporary || isOutOfReach || waitedMs >= ms;
    if (givesUp || stop.aborted) return { answer, wasLost };

    if (!said.has(cause)) say(`${answer.message}\nWaiting, and trying again.`);
    said.add(cause);
    await wait(pauseMs[answer.kind], stop);
    waitedMs += pauseMs[answer.kind];
    if (stop.aborted) return { answer, wasLost };
  }
}

const causeOf = (answer: RefusedAnswer | NoAnswer): string => (answer.kind === "refused" ? answer.code : answer.kind);
const wasUnreached = (answer: RefusedAnswer | NoAnswer): boolean =>
  answer.kind === "no-answer" && answer.isUnreached === true;

/** These come before anything is sent. After any other error, the call may have arrived. */
const notConnected = /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|CONNECT_TIMEOUT)$|CERT|^UNABLE_TO_VERIFY/;

async function callOnce(
  credentials: Credentials,
  message: JsonObject,
  signal: AbortSignal,
): Promise<TerminalAnswer | NoAnswer> {
  let isSending = false;
  const post = async (credential: Credential): Promise<BotResponse> => {
    isSending = true;
    const response = await postMcpMessage(credential, { message, handshake: {}, signal, heard: () => undefined });
    isSending = false;
    return response;
  };

  try {
    const credential = await credentials.current(signal);
    const response = await post(credential);
    const renewed = response.status === 401 ? await credentials.after(credential, signal) : null;
    return renewed === null ? readResponse(response, credential) : readResponse(await post(renewed), renewed);
  } catch (error) {
    if (!(error instanceof ActionableError)) throw error;
    const isUnreached = notConnected.test((error.cause as NodeJS.ErrnoException | undefined)?.code ?? "");
    const isLost = isSending && !isUnreached;
    const isTemporary = isSending || error instanceof TemporaryError;
    return { kind: "no-answer", message: error.message, isTemporary, isLost, isUnreached };
  }
}

function readResponse(response: BotResponse, credential: Credential): TerminalAnswer | NoAnswer {
  const { status, text } = response;
  const body = parseJsonBody(text);
  const result = at(body, "result");
  if (status === 200 && isAnswer(result)) return result;

  const { message } = errorFromResponse(response, credential);
  // The bot could not ask the issuer of the run's token, so it has not read the call.
  if (status === 503 && credential.isPipeline && at(body, "jsonrpc") === "2.0")
    return { kind: "no-answer", message, isTemporary: true, isLost: false };

  // A proxy may answer in the bot's place, also after it has passed the call on.
  const isLost = status >= 500 || status === 200;
  return { kind: "no-answer", message, isTemporary: isLost || status === 429, isLost };
}

function isAnswer(value: Json | undefined): value is JsonObject & TerminalAnswer {
  return isJsonObject(value) && ["plan", "refused", "text", "object"].includes(String(value.kind));
}
