// Calls the bot over HTTP from a person's own machine, and reads its sign-in settings.

import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import type { AgentScope } from "../../core/config/agent-oauth.ts";
import { mcpPath, resourceMetadataPath, resourceUrl } from "../../core/config/agent-oauth.ts";
import { type Json, numberAt, textAt } from "../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../core/json/read-json.ts";
import { ProxyError } from "../../integrations/https/tunnel.ts";
import { addressProblem } from "../../integrations/oidc/address.ts";
import { UsageError } from "../args.ts";
import { type HttpRequest, sendRequest } from "./request.ts";

/** An error that the person can fix: the message names the cause and the command to type. */
export class ActionableError extends Error {
  override readonly name = "ActionableError";
}

/** Nothing was sent to the bot, and the same call may work in a moment. */
export class TemporaryError extends ActionableError {}

/**
 * Returns the bot's origin, from its address with or without `/mcp`. Throws a `UsageError` that repeats no password or
 * query.
 */
export function parseOrigin(input: string): string {
  const address = input.includes("://") ? input.trim() : `https://${input.trim()}`;
  const url = URL.parse(address);
  const isBare = url?.search === "" && ["", mcpPath].includes(url.pathname.replace(/\/$/, ""));
  const problem = addressProblem(address, true) ?? (isBare ? null : `it has more than ${mcpPath} after the host`);
  if (url !== null && problem === null) return url.origin;
  const atHost = url === null || url.host === "" ? "" : ` at ${url.host}`;
  throw new UsageError(`The bot's address${atHost} can't be used: ${problem}. Write it like https://ops.example.com`);
}

export interface BotResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Follows no redirect, so a token goes only to its own address. Throws `ActionableError` when no answer comes. */
export async function callBot(
  url: string,
  request: HttpRequest,
  read: (answer: IncomingMessage) => Promise<string> = readText,
): Promise<BotResponse> {
  try {
    const answer = await sendRequest(new URL(url), request);
    const text = await read(answer);
    // An answer without a length ends with its connection, also if the abort has closed that.
    request.signal.throwIfAborted();
    return { status: answer.statusCode ?? 0, headers: answer.headers, text };
  } catch (error) {
    const cause = error as NodeJS.ErrnoException;
    const failure = error instanceof ProxyError ? error.message : (cause.code ?? "no connection");
    const why = request.signal.aborted ? "timeout" : failure;
    const check = `curl ${new URL(resourceMetadataPath, url).href}`;
    throw new ActionableError(
      `The bot at ${new URL(url).origin} did not answer (${why}). To check the way to it, type: ${check}`,
      { cause },
    );
  }
}

export function parseJsonBody(text: string): Json | undefined {
  return tryJson(text, jsonLimits.outsideSystem);
}

/** Removes control characters, so that a server's text cannot control the terminal. */
export const printable = (text: string, maxLength = 500): string =>
  text.replace(/[\p{Cc}\p{Cf}]+/gu, " ").slice(0, maxLength);

export interface SignInSettings {
  readonly issuer: string;
  /** "" if the bot names no client. */
  readonly clientId: string;
  /** The local port for the redirect; 0 for any. */
  readonly port: number;
  readonly scopePrefix: string;
  readonly scopes: Readonly<Record<AgentScope, string>>;
}

export async function fetchSignInSettings(origin: string): Promise<SignInSettings> {
  const address = `${origin}${resourceMetadataPath}${mcpPath}`;
  const { status, text } = await callBot(address, { signal: AbortSignal.timeout(15_000) });
  const metadata = status === 200 ? parseJsonBody(text) : undefined;
  const [resource, issuer] = [textAt(metadata, "resource"), printable(textAt(metadata, "authorization_servers", 0))];
  if (resource === "" || issuer === "")
    throw new ActionableError(
      `${address} answered with HTTP ${status} and no sign-in settings. Check the address. If it is right, the bot's admin must add “agents” to its configuration and let this path through.`,
    );
  // RFC 9728, section 3.3: without this check, the server would get a token that was issued for another server.
  if (resource !== resourceUrl(origin)) {
    const claimedOrigin = printable(URL.parse(resource)?.origin ?? "another address");
    throw new ActionableError(
      `The server at ${origin} says that it is ${claimedOrigin}. If that is your bot, type: countersign login ${claimedOrigin}`,
    );
  }
  const field = (...path: readonly string[]): string => printable(textAt(metadata, "countersign_login", ...path));
  return {
    issuer,
    clientId: field("client_id"),
    scopePrefix: field("scope_prefix"),
    port: numberAt(metadata, 0, "countersign_login", "port"),
    scopes: { read: field("scopes", "read") || "read", propose: field("scopes", "propose") || "propose" },
  };
}
