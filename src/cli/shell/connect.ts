// Opens the WebSocket of a shell, by the same proxy and with the same certificates as every other call to the bot.

import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { WebSocket } from "ws";
import { maxMessageBytes, shellPath, shellProtocol } from "../../core/shells/protocol.ts";
import { ProxyError } from "../../integrations/https/tunnel.ts";
import { ActionableError, type BotResponse } from "../agent/bot-client.ts";
import type { Credential, Credentials } from "../agent/credentials.ts";
import { errorFromResponse } from "../agent/http-errors.ts";
import { throughProxy } from "../agent/request.ts";
import type { ShellCommand } from "./index.ts";

/** The bot may answer the next time. */
export class Unreachable extends ActionableError {}

export interface Connection {
  /** It is paused, so that no message comes before its listener. */
  readonly webSocket: WebSocket;
  readonly socket: Socket;
}

type Route = Pick<ShellCommand, "env"> & { readonly signal: AbortSignal };

const timeoutMs = 15_000;
const maxErrorLength = 16_384;

/** Throws `ActionableError`. */
export async function connect(credentials: Credentials, route: Route): Promise<Connection> {
  const credential = await credentials.current();
  const answer = await upgrade(credential, route);
  if ("webSocket" in answer) return answer;

  const renewed = answer.status === 401 ? await credentials.after(credential) : null;
  if (renewed === null) throw toError(answer, credential);

  const second = await upgrade(renewed, route);
  if ("webSocket" in second) return second;
  throw toError(second, renewed);
}

function toError(response: BotResponse, credential: Credential): ActionableError {
  if (response.status === 404)
    return new ActionableError(
      `The bot at ${credential.origin} has no ${shellPath}. Its admin must update it, add “agents” to its configuration, and let the path through.`,
    );

  const error = errorFromResponse(response, credential);
  return response.status >= 500 ? new Unreachable(error.message) : error;
}

/** Follows no redirect, so the token goes only to its own address. */
async function upgrade({ origin, token }: Credential, route: Route): Promise<Connection | BotResponse> {
  const url = new URL(shellPath, origin);

  try {
    const webSocket = new WebSocket(url, shellProtocol, {
      ...(await throughProxy(url, route)),
      headers: { authorization: `Bearer ${token}` },
      perMessageDeflate: false,
      maxPayload: maxMessageBytes,
      handshakeTimeout: timeoutMs,
    });
    return await waitForAnswer(webSocket, route.signal);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = error instanceof ProxyError ? message : (code ?? message);
    throw new Unreachable(`The bot at ${origin} did not answer (${why}).`);
  }
}

function waitForAnswer(webSocket: WebSocket, signal: AbortSignal): Promise<Connection | BotResponse> {
  const { promise, resolve, reject } = Promise.withResolvers<Connection | BotResponse>();
  const giveUp = (): void => webSocket.terminate();

  webSocket.on("error", reject);
  webSocket.once("upgrade", ({ socket }) =>
    webSocket.once("open", () => {
      webSocket.pause();
      resolve({ webSocket, socket });
    }),
  );
  webSocket.once("unexpected-response", (_request, response) => {
    readResponse(response).then(resolve, reject).finally(giveUp);
  });

  signal.addEventListener("abort", giveUp);
  if (signal.aborted) giveUp();
  return promise.finally(() => signal.removeEventListener("abort", giveUp));
}

async function readResponse(response: IncomingMessage): Promise<BotResponse> {
  let text = "";
  for await (const chunk of response.setEncoding("utf8")) {
    text += chunk;
    if (text.length > maxErrorLength) break;
  }

  return { status: response.statusCode ?? 0, headers: response.headers, text };
}
