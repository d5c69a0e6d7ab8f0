// Reads the body of a Slack request in HTTP mode before Bolt does, to enforce the size and JSON limits.
import type { IncomingMessage, ServerResponse } from "node:http";
import { parse } from "node:querystring";
import { bodyBudget } from "../../core/http/request-body.ts";
import { checkJsonLimits } from "../../core/json/read-json.ts";

/** Bolt's own default. */
const maxBodyBytes = 4 * 2 ** 20;

/** Resolves to null where it has answered. */
export function slackBodyReader(): (request: IncomingMessage, response: ServerResponse) => Promise<Buffer | null> {
  const bodyOf = bodyBudget(maxBodyBytes);
  return async (request, response) => {
    const refuse = (status: number, problem: string): null => {
      response.writeHead(status, { "content-type": "text/plain" }).end(`${problem}\n`);
      return null;
    };
    const sent = bodyOf(request);
    response.once("close", sent.release);
    const rawBody = await sent.read();
    if (rawBody === "too-large") return refuse(413, `the body is larger than ${maxBodyBytes} bytes`);
    if (rawBody === "busy") return refuse(503, "other large requests are being read: try again");
    const overLimit = checkJsonLimits(jsonIn(rawBody.toString(), request.headers["content-type"]));
    if (overLimit !== null) return refuse(413, `the body ${overLimit.problem}`);
    return rawBody;
  };
}

/** What Bolt would parse as JSON. */
function jsonIn(body: string, type: string | undefined): string {
  if (type !== "application/x-www-form-urlencoded") return body;
  // A slash command has no `payload`, in plain or escaped letters, so it is not parsed twice.
  if (!/(?:^|&)(?:payload=|[^=&%]*%)/.test(body)) return "";
  const { payload } = parse(body);
  return typeof payload === "string" ? payload : "";
}
