// Sends an answer to a Slack response_url.
// Each URL works five times within thirty minutes, so it serves only answers that come soon.

import { at, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { Log } from "../../core/ports/log.ts";
import { findProxyError } from "../https/proxy.ts";
import { isUnclear } from "./failure.ts";
import { httpPost } from "./http-post.ts";

const respondMs = 4_000;
/** This code is a refusal whatever the status. It may come as plain text, which is how incoming webhooks answer. */
const invalidBlocks = "invalid_blocks";

/** "unknown": Slack did not confirm the answer, but the person may still see it. */
export type RespondOutcome = "taken" | "refused" | "unknown";

export interface UrlResponse {
  readonly outcome: RespondOutcome;
  /** Slack's code or the HTTP status of a failure; else "". */
  readonly why: string;
}

/** Source: docs.slack.dev/interactivity/handling-user-interaction */
export async function respondTo(url: string, body: Readonly<Record<string, unknown>>, log: Log): Promise<UrlResponse> {
  try {
    const response = await httpPost(url, {
      headers: { "content-type": "application/json; charset=utf-8" },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(respondMs),
    });
    const code = errorCode(await response.text());
    if (response.ok && code === null) return { outcome: "taken", why: "" };
    log.warn("slack rejected a response_url", { status: response.status, ...(code === null ? {} : { code }) });
    const isUnknown = code !== invalidBlocks && (response.status >= 500 || (code !== null && isUnclear(code)));
    return { outcome: isUnknown ? "unknown" : "refused", why: code ?? `HTTP ${response.status}` };
  } catch (error) {
    const proxyError = findProxyError(error);
    log.warn("response_url did not answer", {
      why: proxyError?.message ?? (error instanceof Error ? error.name : "unknown"),
    });
    return { outcome: proxyError === null ? "unknown" : "refused", why: "" };
  }
}

/** Slack may report an error with status 200, as everywhere in its API. Other plain text, such as "ok", has no error code. */
function errorCode(body: string): string | null {
  if (body.trim() === invalidBlocks) return invalidBlocks;
  const answer = tryJson(body);
  return at(answer, "ok") === false ? textAt(answer, "error") : null;
}
