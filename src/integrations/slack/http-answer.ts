// Answers a signed request from Slack in HTTP mode: with the payload's acknowledgement, or with an error after three seconds.
import type { ServerResponse } from "node:http";
import { type Json, textAt } from "../../core/json/json.ts";
import type { Log } from "../../core/ports/log.ts";
import { acknowledgedWithinMs } from "./close-server.ts";
import type { Ack } from "./receive/context.ts";
import type { Deliver } from "./receiver.ts";

/** Many people get the same answer within a second. */
const encoded = new WeakMap<object, Buffer>();

export function acknowledge(response: ServerResponse, body?: object): void {
  if (body === undefined) response.end();
  else sendJson(response, body);
}

function sendJson(response: ServerResponse, body: object): void {
  const bytes = encoded.get(body) ?? Buffer.from(JSON.stringify(body));
  encoded.set(body, bytes);
  response.writeHead(200, { "content-type": "application/json", "content-length": bytes.length }).end(bytes);
}

export function answerPayload(payload: Json, response: ServerResponse, to: { deliver: Deliver; log: Log }): void {
  // docs.slack.dev/reference/events/url_verification
  if (textAt(payload, "type") === "url_verification") {
    sendJson(response, { challenge: textAt(payload, "challenge") });
    return;
  }
  const late = setTimeout(() => {
    to.log.warn("a request from Slack was not acknowledged in time");
    response.writeHead(404).end();
  }, acknowledgedWithinMs);
  const ack: Ack = async (body) => {
    // The person has been told that it failed, so the handler must not go on.
    if (response.headersSent) throw new Error("the acknowledgement came too late");
    acknowledge(response, body);
    clearTimeout(late);
  };
  void to.deliver(payload, ack);
}
