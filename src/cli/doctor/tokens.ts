// Checks that Slack accepts the tokens, and that Socket Mode or HTTP mode is set up.
import { textAt } from "../../core/json/json.ts";
import type { SlackProbeResult } from "../../integrations/slack/probe.ts";
import { rotatingToken } from "../../integrations/slack/setup.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

export interface TokenProbes {
  readonly auth: SlackProbeResult | null;
  /** The result of `apps.connections.open`. null if no app token is set. */
  readonly socket: SlackProbeResult | null;
  readonly hasSigningSecret: boolean;
}

export function checkTokens({ auth, socket, hasSigningSecret }: TokenProbes): readonly Finding[] {
  return [checkBotToken(auth), checkConnectionMode(socket, hasSigningSecret)];
}

export function checkRotation(token: string): readonly Finding[] {
  return rotatingToken.is(token) ? [warn("token rotation", rotatingToken.problem, rotatingToken.fix)] : [];
}

function checkBotToken(auth: SlackProbeResult | null): Finding {
  const topic = "bot token";
  if (auth === null)
    return fail(
      topic,
      "SLACK_BOT_TOKEN is not set.",
      "Set it to the Bot User OAuth Token (xoxb-…) from your Slack app's page OAuth & Permissions.",
    );
  if (auth.ok) return ok(topic, `Valid: the bot is ${textAt(auth.body, "user")} in ${textAt(auth.body, "team")}.`);
  return fail(topic, `Slack rejected SLACK_BOT_TOKEN (auth.test: ${auth.error}).`, formatFix(auth.error, "bot"));
}

function checkConnectionMode(socket: SlackProbeResult | null, hasSigningSecret: boolean): Finding {
  const topic = "connection mode";
  if (socket?.ok === true) return ok(topic, "Socket Mode: SLACK_APP_TOKEN is valid.");
  if (socket !== null)
    return fail(
      topic,
      `Slack refused a socket (apps.connections.open: ${socket.error}).`,
      formatFix(socket.error, "app"),
    );
  if (hasSigningSecret)
    return ok(topic, "HTTP mode: SLACK_SIGNING_SECRET is set. Slack's first request shows whether it is right.");
  return fail(
    topic,
    "Neither SLACK_APP_TOKEN nor SLACK_SIGNING_SECRET is set, so Slack can't reach the bot.",
    "For Socket Mode, create an app-level token with the scope connections:write (Basic Information, App-Level Tokens) and set SLACK_APP_TOKEN to it.",
  );
}

function formatFix(error: string, tokenKind: "bot" | "app"): string {
  const page = tokenKind === "bot" ? "OAuth & Permissions" : "Basic Information, App-Level Tokens";
  switch (error) {
    case "invalid_auth":
    case "not_authed":
    case "token_revoked":
    case "token_expired":
    case "not_allowed_token_type":
      return `Copy the token again from your Slack app's page ${page}; ${tokenKind === "bot" ? "it begins with xoxb-" : "it begins with xapp- and has the scope connections:write"}.`;
    case "account_inactive":
      return "Reinstall the app to the workspace (OAuth & Permissions, Install to Workspace).";
    case "forbidden_team":
    case "missing_scope":
      return "Turn on Socket Mode for the app (page Socket Mode), and give the app-level token the scope connections:write.";
    default:
      return "Check that this machine can reach slack.com over HTTPS, and that SLACK_API_URL is not set by mistake.";
  }
}
