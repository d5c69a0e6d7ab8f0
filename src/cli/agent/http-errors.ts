// Turns a failed HTTP response of the bot into an error that tells the person what to do next.
import { textAt } from "../../core/json/json.ts";
import { ActionableError, type BotResponse, jsonIn, printable } from "./bot-client.ts";
import type { Credential } from "./credentials.ts";

/** For an answer that holds no JSON-RPC response. */
export function errorFromResponse(
  { status, headers, text }: BotResponse,
  { origin, token, anew }: Credential,
): ActionableError {
  const body = jsonIn(text);
  const says = printable(
    (textAt(body, "error_description") || textAt(body, "error", "message")).replaceAll(token, "[redacted]"),
  );
  const told = (...sentences: readonly string[]) => new ActionableError(sentences.filter(Boolean).join(" "));
  const bot = `The bot at ${origin}`;
  if (status === 401) return told(`${bot} refused your token.`, says, anew);
  if (status === 403 && headers.get("www-authenticate")?.includes("insufficient_scope") === true)
    return told(says || "The access token lacks a scope.", "This call needs it.", anew.replace(" --scope read", ""));
  if (status >= 300 && status < 400)
    return told(
      `${bot} answered with a redirect, which a token never follows. If it has moved, type: countersign login NEW-ADDRESS`,
    );
  if (status === 404)
    return told(`${bot} has no /mcp. Its admin must add “agents” to its configuration and let the path through.`);
  if (status === 413) return told(`${bot} refused the call as too large. Send less at once.`);
  const isPassing = status >= 500 || status === 429;
  return told(
    `${bot} answered with HTTP ${status}.`,
    says || (isPassing ? "Try again in a minute." : "That is no answer of MCP."),
  );
}
