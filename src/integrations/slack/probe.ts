// Calls one Slack method for `doctor`, and reads the scopes and the time from headers that the SDK hides.

import type { Json } from "../../core/json/json.ts";
import { at, isJsonObject, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { findProxyError, proxiedFetch } from "../https/proxy.ts";
import { apiBase } from "./clients.ts";
import type { Method } from "./scopes.ts";

export interface SlackProbeResult {
  readonly ok: boolean;
  /** Slack's code, or why there was no answer; "" when ok. */
  readonly error: string;
  readonly body: Json;
  /** The token's scopes, from the response's `x-oauth-scopes`. null if Slack sent none. */
  readonly scopes: readonly string[] | null;
  /** How far this machine's clock is ahead of Slack's, in ms, to the second; null when the answer had no date. */
  readonly aheadMs: number | null;
}

const slackApi = "https://slack.com/api/";
const deadlineMs = 8_000;

/** Never throws; the token is in neither result nor error. */
export async function probeSlack(
  method: Method,
  input: { readonly token: string; readonly apiUrl: string | null; readonly clock: Clock },
): Promise<SlackProbeResult> {
  const sentAt = input.clock.now();
  try {
    const answer = await proxiedFetch(new URL(method, apiBase(input.apiUrl ?? slackApi)), {
      method: "POST",
      headers: { authorization: `Bearer ${input.token}`, "content-type": "application/x-www-form-urlencoded" },
      redirect: "error",
      signal: AbortSignal.timeout(deadlineMs),
    });
    const seenAt = (sentAt + input.clock.now()) / 2;
    const body = tryJson(await answer.text());
    if (body === undefined) throw new SyntaxError("the answer is not JSON");
    const fields = isJsonObject(body) ? body : {};
    const scopes = answer.headers.get("x-oauth-scopes");
    const date = Date.parse(answer.headers.get("date") ?? "");
    const ok = at(fields, "ok") === true;
    return {
      ok,
      error: ok ? "" : textAt(fields, "error") || `HTTP ${answer.status}`,
      body: fields,
      scopes:
        scopes === null
          ? null
          : scopes
              .split(",")
              .map((scope) => scope.trim())
              .filter((scope) => scope !== ""),
      aheadMs: Number.isNaN(date) ? null : seenAt - date,
    };
  } catch (error) {
    return {
      ok: false,
      error: findProxyError(error)?.message ?? describeError(error),
      body: {},
      scopes: null,
      aheadMs: null,
    };
  }
}

/** The network's code, such as ENOTFOUND; never a message, which may quote what was sent. */
function describeError(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  const code = (cause as { readonly code?: unknown } | undefined)?.code;
  if (typeof code === "string") return code;
  return error instanceof Error ? error.name : "no answer";
}
