// Turns a failed HTTP response of the bot into an error that tells the person what to do next.
import { textAt } from "../../core/json/json.ts";
import { pipelinesPath } from "../../core/records/pipeline.ts";
import { ActionableError, type BotResponse, parseJsonBody, printable } from "./bot-client.ts";
import type { Credential } from "./credentials.ts";

/** Builds the error for an HTTP response that holds no JSON-RPC response. */
export function errorFromResponse(response: BotResponse, credential: Credential): ActionableError {
  return credential.isPipeline ? pipelineError(response, credential) : personError(response, credential);
}

/** It has room for what a run's token has, and for what its repository's entries need. */
const maxPipelineMessage = 2_000;

/** The bot's own sentence is printed as it is. Without one, something in front of the bot has answered. */
function pipelineError({ status, text }: BotResponse, { origin, token }: Credential): ActionableError {
  const message = textAt(parseJsonBody(text), "error", "message").replaceAll(token, "[redacted]");
  if (message !== "") return new ActionableError(printable(message, maxPipelineMessage));

  const answered = `${origin}${pipelinesPath} answered with HTTP ${status}.`;
  if (status === 413) return new ActionableError(`${answered} The call is too large. Send less at once.`);
  if (status >= 500 || status === 429) return new ActionableError(`${answered} Try again in a minute.`);
  return new ActionableError(
    `${answered} Check COUNTERSIGN_URL. If it is right, the bot's admin must add “pipelines” to its configuration and let the path through.`,
  );
}

function personError(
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
  if (status === 403 && headers["www-authenticate"]?.includes("insufficient_scope") === true)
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
