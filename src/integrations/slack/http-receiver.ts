// Receives Slack's requests in HTTP mode, and delivers only those that are fresh, signed and no replay.

import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { closeServer } from "./close-server.ts";
import { acknowledge, answerPayload } from "./http-answer.ts";
import { slackBodyReader } from "./http-body.ts";
import type { Deliver, Receiver } from "./receiver.ts";
import { makeSeen } from "./seen.ts";
import { signatureCheck } from "./signature.ts";

export const slackPath = "/slack/events";

/** docs.slack.dev/authentication/verifying-requests-from-slack */
const maxSkewSeconds = 300;

export interface HttpSettings {
  readonly signingSecret: string;
  readonly port: number;
  readonly host: string;
  readonly deliver: Deliver;
  readonly clock: Clock;
  readonly log: Log;
  /** Handles other paths, and returns true if it answered. It is never called for Slack's path. */
  readonly beside?: OtherPathHandler;
}

export type OtherPathHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Rejects if it can't listen. */
export async function startHttpReceiver(settings: HttpSettings): Promise<Receiver> {
  const { port, host, clock, log } = settings;
  const listener = requestListener(settings);
  const server = createServer(serverLimits, (request, response) => {
    try {
      listener(request, response);
    } catch (error) {
      log.error("could not handle an HTTP request", { error: error instanceof Error ? error : null });
      if (response.headersSent) response.destroy();
      else response.writeHead(500).end();
    }
  });
  await once(server.listen({ port, host }), "listening");
  server.on("error", (error) => log.error("could not accept a connection", { error }));
  return { port: (server.address() as AddressInfo).port, stop: () => closeServer(server, clock) };
}

function requestListener(settings: HttpSettings): RequestListener {
  const isSigned = signatureCheck(settings.signingSecret);
  const readBody = slackBodyReader();
  const replays = makeSeen(200_000, 605_000);
  return (request, response) => {
    const isSlacks = request.url?.startsWith(slackPath) === true;
    if (!isSlacks && settings.beside?.(request, response) === true) return;
    const answerEmpty = (status: number): void => {
      response.writeHead(status).end();
      request.resume();
    };
    const timestamp = request.headers["x-slack-request-timestamp"];
    // Slack's own certificate check carries no timestamp. Anything else without one fails the signature check.
    if (timestamp !== undefined && !isFresh(timestamp, settings.clock.now())) {
      settings.log.warn("a request with a stale or future timestamp was refused");
      return answerEmpty(401);
    }
    if (!isEvent(request)) return answerEmpty(404);
    readBody(request, response)
      .then((body) => {
        if (body === null) return;
        if (!isSigned(request.headers, body.raw)) {
          if (isCertificateCheck(request, body.raw)) return answerEmpty(200);
          settings.log.warn("a request without a valid signature was refused");
          return answerEmpty(401);
        }
        const payload = body.payload();
        if (payload === undefined) return answerEmpty(400);
        const signature = String(request.headers["x-slack-signature"]);
        if (replays.first(signature, settings.clock.now(), freshUntil(String(timestamp))))
          return answerPayload(payload, response, settings);
        settings.log.warn("duplicate request from Slack ignored");
        acknowledge(response);
      })
      .catch(() => response.destroy());
  };
}

const isEvent = ({ method, url = "" }: IncomingMessage): boolean =>
  method === "POST" && (url === slackPath || URL.parse(url, "http://localhost")?.pathname === slackPath);

/** Slack sends it unsigned. Source: docs.slack.dev/interactivity/implementing-slash-commands. */
const isCertificateCheck = ({ headers }: IncomingMessage, body: Buffer): boolean =>
  headers["content-type"] === "application/x-www-form-urlencoded" && /(?:^|&)ssl_check=1(?:&|$)/.test(body.toString());

/** Within five minutes on either side, and written as plain digits. */
export function isFresh(timestamp: string | readonly string[], nowMs: number): boolean {
  if (typeof timestamp !== "string" || !/^\d{1,12}$/.test(timestamp)) return false;
  return Math.abs(nowMs / 1000 - Number(timestamp)) <= maxSkewSeconds;
}

/** From this moment on a request of that timestamp is refused as stale, so nobody has to remember it. */
export function freshUntil(timestamp: string): number {
  return (Number(timestamp) + maxSkewSeconds + 1) * 1_000;
}

/** Limits of the server against slow clients; Slack itself sends small requests at once. */
const serverLimits = {
  headersTimeout: 5_000,
  requestTimeout: 10_000,
  keepAliveTimeout: 60_000,
  maxHeaderSize: 16_384,
} as const;
