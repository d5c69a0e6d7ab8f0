// Receives Slack's requests in HTTP mode, and passes to Bolt only those that are fresh and signed.

import type { IncomingMessage, ServerResponse } from "node:http";
import { HTTPReceiver } from "@slack/bolt";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { slackBodyReader } from "./http-body.ts";
import { slackLogger } from "./logger.ts";
import { signatureCheck } from "./signature.ts";

export const slackPath = "/slack/events";

/** docs.slack.dev/authentication/verifying-requests-from-slack */
const maxSkewSeconds = 300;

export interface HttpSettings {
  readonly signingSecret: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Handles other paths, and returns true if it answered. It is never called for Slack's path. */
  readonly beside?: OtherPathHandler;
}

export type OtherPathHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Bolt's own verification is off, so its listener must be called in one place only: after the signature is checked. */
export function httpReceiver(settings: HttpSettings): HTTPReceiver {
  const receiver = new HTTPReceiver({
    signingSecret: settings.signingSecret,
    signatureVerification: false,
    endpoints: [slackPath],
    logger: slackLogger(settings.log),
    // Read only after verification, to detect a replayed request.
    customPropertiesExtractor: ({ headers }) => ({
      slackSignature: headers["x-slack-signature"],
      slackFreshUntil: freshUntil(String(headers["x-slack-request-timestamp"])),
    }),
  });
  const passToBolt = receiver.requestListener;
  const isSigned = signatureCheck(settings.signingSecret);
  const readBody = slackBodyReader();
  receiver.requestListener = (request, response) => {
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
        if (isSigned(request.headers, body)) return passToBolt(Object.assign(request, { rawBody: body }), response);
        if (isCertificateCheck(request, body)) return answerEmpty(200);
        settings.log.warn("a request without a valid signature was refused");
        answerEmpty(401);
      })
      .catch(() => response.destroy());
  };
  return receiver;
}

/** As Bolt routes. */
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
export const serverLimits = {
  headersTimeout: 5_000,
  requestTimeout: 10_000,
  keepAliveTimeout: 60_000,
  maxHeaderSize: 16_384,
} as const;
