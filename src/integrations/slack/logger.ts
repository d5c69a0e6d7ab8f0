// Routes the logging of Bolt and the Slack SDK to the bot's log, redacted. Its debug level prints payloads, and is dropped.
import { type Logger, LogLevel } from "@slack/logger";
import type { Log } from "../../core/ports/log.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { sanitizeText } from "./sanitize.ts";

/** Bolt passes on the JSON parser's message, which quotes the payload. */
const quotedBody = /(?<=^Malformed request body):.*/s;

export function slackLogger(log: Log): Logger {
  const toFields = (args: readonly unknown[]): { readonly says: string } => ({
    says: sanitizeText(args.map(errorMessage).join(" ").replace(quotedBody, "")).slice(0, 500),
  });
  return {
    debug: () => {},
    info: (...args) => log.debug("slack sdk", toFields(args)),
    warn: (...args) => log.warn("slack sdk warns", toFields(args)),
    error: (...args) => log.warn("slack sdk reports an error", toFields(args)),
    setLevel: () => {},
    getLevel: () => LogLevel.INFO,
    setName: () => {},
  };
}
