// Turns a failed HTTP response of the bot into an error that tells the person what to do next.
import { textAt } from "../../core/json/json.ts";
import { ActionableError, type BotResponse, parseJsonBody, printable } from "./bot-client.ts";
import type { Credential } from "./credentials.ts";

/** Builds the error for an HTTP response that holds no JSON-RPC response. */
export function errorFromResponse(
  { status, headers, text }: BotResponse,
  { origin, token, renewalHint }: Credential,
): ActionableError {
  const body = parseJsonBody(text);
  const message = printable(
    (textAt(body, "error_description") || textAt(body, "error", "message")).replaceAll(token, "[redacted]"),
  );
  const actionableError = (...sentences: readonly string[]) => new ActionableError(sentences.filter(Boolean).join(" "));
  const bot = `The bot at ${origin}`;
  if (status === 401) return actionableError(`${bot} refused your token.`, message, renewalHint);
  if (status === 403 && headers.get("www-authenticate")?.includes("insufficient_scope") === true)
    return actionableError(
      message || "The access token lacks a scope.",
      "This call needs it.",
      renewalHint.replace(" --scope read", ""),
    );
  if (status >= 300 && status < 400)
    return actionableError(
      `${bot} answered with a redirect, which a token never follows. If it has moved, type: countersign login NEW-ADDRESS`,
    );
  if (status === 404)
    return actionableError(
      `${bot} has no /mcp. Its admin must add “agents” to its configuration and let the path through.`,
    );
  if (status === 413) return actionableError(`${bot} refused the call as too large. Send less at once.`);
  const isTransient = status >= 500 || status === 429;
  return actionableError(
    `${bot} answered with HTTP ${status}.`,
    message || (isTransient ? "Try again in a minute." : "That is no answer of MCP."),
  );
}
