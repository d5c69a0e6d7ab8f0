// Creates three Slack Web API clients: for urgent replies, for the outbox and for lookups.
// They are separate because one 429 pauses a whole client. Listings have a longer time limit in all of them.

import { WebClient, type WebClientOptions } from "@slack/web-api";
import type { Json, JsonObject } from "../../core/json/json.ts";
import { isJsonObject } from "../../core/json/json.ts";
import type { Log } from "../../core/ports/log.ts";
import { proxiedFetch } from "../https/proxy.ts";
import { isTokenFailure, SlowListing, toFailure } from "./failure.ts";
import { httpPost } from "./http-post.ts";
import { slackLogger } from "./logger.ts";
import type { Method } from "./scopes.ts";
import type { SlackTime } from "./slack-time.ts";

export interface Clients {
  /** For views.* and ephemeral answers, which must arrive within Slack's three seconds or not at all. */
  readonly urgent: Api;
  /** For the outbox. It never retries by itself, since a post whose reply was lost is looked up first. */
  readonly outbox: Api;
  readonly lookup: Api;
}

export interface Api {
  /**
   * Calls a method. Throws Slack's error classes, to be read by `toFailure`; ends within the client's time limit. The
   * token never appears in a result or error.
   */
  call(method: Method, args: Readonly<Record<string, unknown>>): Promise<JsonObject>;
}

/** Called after each response with null if Slack accepted the token, or else with the error code. */
export type TokenListener = (refusedWith: string | null) => void;

export interface ClientSettings {
  readonly botToken: string;
  /** Defaults to Slack's own URL. */
  readonly apiUrl?: string;
  readonly log: Log;
  readonly token?: TokenListener;
  readonly time?: Pick<SlackTime, "watch">;
}

/** In a large workspace these take far longer than other calls. */
const listings: ReadonlySet<Method> = new Set([
  "conversations.history",
  "conversations.list",
  "conversations.members",
  "conversations.replies",
  "usergroups.list",
  "users.conversations",
  "users.list",
]);

/** The time limit for one page. It leaves time to name the slow call before a command is given up, after a minute. */
export const listingMs = 45_000;

export function makeClients(settings: ClientSettings, wrap: (api: Api) => Api = (api) => api): Clients {
  return {
    urgent: wrap(makeApi(settings, { timeout: 2_500, retryConfig: { retries: 0 } })),
    outbox: wrap(makeApi(settings, { timeout: 8_000, retryConfig: { retries: 0 } })),
    lookup: wrap(makeApi(settings, { timeout: 3_000, retryConfig: { retries: 1, minTimeout: 200, maxTimeout: 500 } })),
  };
}

function makeApi(settings: ClientSettings, timing: Pick<WebClientOptions, "timeout" | "retryConfig">): Api {
  const fetch = settings.time?.watch(httpPost) ?? httpPost;
  const client = new WebClient(settings.botToken, { ...webOptions(settings), ...timing, fetch });
  // A listing can have megabytes, and `fetch` asks for it compressed.
  const listingClient = new WebClient(settings.botToken, {
    ...webOptions(settings),
    timeout: listingMs,
    retryConfig: { retries: 0 },
  });
  return {
    call: async (method, args) => {
      const isListing = listings.has(method);
      const result: unknown = await (isListing ? listingClient : client)
        .apiCall(method, { ...args })
        .catch((error: unknown) => {
          const failure = toFailure(error);
          if (failure.kind === "refused") settings.token?.(isTokenFailure(failure.code) ? failure.code : null);
          throw isListing && isTimeout(error) ? new SlowListing(method, listingMs) : error;
        });
      settings.token?.(null);
      return isJsonObject(result) ? (result as { readonly [key: string]: Json }) : {};
    },
  };
}

/** The SDK wraps a timeout while it waits for the headers, but not while it reads the body. */
function isTimeout(error: unknown): boolean {
  return error instanceof Error && (error.name === "TimeoutError" || isTimeout(error.cause));
}

/** Options that every client shares, Socket Mode's own included. */
export function webOptions(settings: Pick<ClientSettings, "apiUrl" | "log">): WebClientOptions {
  return {
    fetch: proxiedFetch,
    rejectRateLimitedCalls: true,
    allowAbsoluteUrls: false,
    logger: slackLogger(settings.log),
    ...(settings.apiUrl === undefined ? {} : { slackApiUrl: apiBase(settings.apiUrl) }),
  };
}

/** The API's address as the SDK wants it: with a slash at the end. */
export function apiBase(url: string): string {
  return url.endsWith("/") ? url : `${url}/`;
}
