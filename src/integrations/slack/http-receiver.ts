// Receives Slack's requests in HTTP mode: checks that the timestamp is fresh, then lets Bolt verify the signature.

import { createSecretKey } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { HTTPReceiver } from "@slack/bolt";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { slackBodyReader } from "./http-body.ts";
import { slackLogger } from "./logger.ts";

export const slackPath = "/slack/events";

/** docs.slack.dev/authentication/verifying-requests-from-slack; Bolt looks at the past only. */
const maxSkewSeconds = 300;

export interface HttpSettings {
  readonly signingSecret: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Handles other paths, and returns true if it answered. It is never called for Slack's path. */
  readonly beside?: OtherPathHandler;
}

export type OtherPathHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Every body still goes through Bolt's verification. The added checks can only reject a request. */
export function httpReceiver(settings: HttpSettings): HTTPReceiver {
  const receiver = new HTTPReceiver({
    signingSecret: asKey(settings.signingSecret),
    endpoints: [slackPath],
    logger: slackLogger(settings.log),
    // Read only after verification, to detect a replayed request.
    customPropertiesExtractor: ({ headers }) => ({
      slackSignature: headers["x-slack-signature"],
      slackFreshUntil: freshUntil(String(headers["x-slack-request-timestamp"])),
    }),
  });
  const verify = receiver.requestListener;
  const readBody = slackBodyReader();
  receiver.requestListener = (request, response) => {
    const isSlacks = request.url?.startsWith(slackPath) === true;
    if (!isSlacks && settings.beside?.(request, response) === true) return;
    const timestamp = request.headers["x-slack-request-timestamp"];
    // Slack's own certificate check carries no timestamp: Bolt answers it, and refuses everything else without one.
    if (timestamp !== undefined && !isFresh(timestamp, settings.clock.now())) {
      settings.log.warn("a request with a stale or future timestamp was refused");
      response.writeHead(401);
      response.end();
      request.resume();
      return;
    }
    // Bolt reads no other body: it throws, and its server answers 404.
    if (!isEvent(request)) return verify(request, response);
    readBody(request, response)
      .then((isRead) => isRead && verify(request, response))
      .catch(() => response.destroy());
  };
  return receiver;
}

/** As Bolt routes. */
const isEvent = ({ method, url = "" }: IncomingMessage): boolean =>
  method === "POST" && (url === slackPath || URL.parse(url, "http://localhost")?.pathname === slackPath);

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

/** Bolt hands it to createHmac, where reading a text as a key takes a tenth of a command's CPU. An empty one stays for Bolt to refuse. */
function asKey(secret: string): string {
  return secret === "" ? secret : (createSecretKey(secret, "utf8") as unknown as string);
}
