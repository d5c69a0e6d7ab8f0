// Reads the body of a Slack request in HTTP mode before Bolt does, to enforce the size and JSON limits.
// Anybody can reach the port, and a body must be read before its signature can be checked.
import type { IncomingMessage, ServerResponse } from "node:http";
import { parse } from "node:querystring";
import { bodyBudget } from "../../core/http/request-body.ts";
import { checkJsonLimits } from "../../core/json/read-json.ts";

const maxBodyBytes = 4 * 2 ** 20;

/** The reader resolves to null if it has already sent an error response. */
export function slackBodyReader(): (request: IncomingMessage, response: ServerResponse) => Promise<Buffer | null> {
  const openBody = bodyBudget(maxBodyBytes);
  return async (request, response) => {
    const refuse = (status: number, problem: string): null => {
      response.writeHead(status, { "content-type": "text/plain" }).end(`${problem}\n`);
      return null;
    };
    const body = openBody(request);
    response.on("close", body.release);
    const raw = await body.read();
    if (raw === "too-large") return refuse(413, `the body is larger than ${maxBodyBytes} bytes`);
    if (raw === "busy") return refuse(503, "other large requests are being read: try again");
    const text = raw.toString();
    const form = request.headers["content-type"] === "application/x-www-form-urlencoded" ? parse(text) : null;
    // A slash command is the form itself. An interaction is JSON in one field, and an event is JSON.
    const json = form === null ? text : form.payload;
    if (typeof json !== "string") return raw;
    // Bolt reads a field of the payload where nothing catches the error, which would end the process.
    if (json.trim() === "null") return refuse(400, "the payload is null");
    const overLimit = checkJsonLimits(json);
    return overLimit === null ? raw : refuse(413, `the body ${overLimit.problem}`);
  };
}
