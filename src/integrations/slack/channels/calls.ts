// Makes the Slack calls for incident channels. They never sleep or retry: the caller's job does that.
import { WebAPIPlatformError } from "@slack/web-api";
import type { Json, JsonObject } from "../../../core/json/json.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import { TryLater } from "../../../core/ports/incident-channels.ts";
import type { Api } from "../clients.ts";
import { ChannelHeld, isGone, isOutage, isTokenFailure, toFailure } from "../failure.ts";
import { allItems } from "../pages.ts";
import type { Method } from "../scopes.ts";
import { Rejected } from "./rejected.ts";

type Args = Readonly<Record<string, unknown>>;

/** Each throws `TryLater` or `Rejected`. */
export interface Calls {
  readonly botUserId: string;
  call(method: Method, args: Args): Promise<JsonObject>;
  /** Returns null if Slack answers with one of these codes. */
  unless(codes: readonly string[], method: Method, args: Args): Promise<JsonObject | null>;
  /** Returns the items under `key` from all pages. */
  all(key: string, method: Method, args: Args): Promise<readonly Json[]>;
  /** Throws while the method is rate-limited, which saves the read before a write. */
  checkPause(method: Method): void;
}

const noAnswerMs = 2_000;
/** The admin has to replace the token. The work is still wanted after that. */
const badTokenMs = 60_000;
const heldMs = 60_000;

export function makeCalls(api: Api, clock: Clock, botUserId: string): Calls {
  const pausedUntil = new Map<Method, number>();

  function checkPause(method: Method): void {
    const leftMs = (pausedUntil.get(method) ?? 0) - clock.now();
    if (leftMs > 0) throw new TryLater(`Slack rate-limits ${method}`, leftMs);
  }

  function classifyError(method: Method, error: unknown): TryLater | Rejected {
    const failure = toFailure(error);
    if (failure.kind === "unknown")
      return new TryLater(`Slack did not answer ${method} (${failure.message})`, noAnswerMs);
    if (failure.kind === "rate-limited") {
      pausedUntil.set(method, Math.max(pausedUntil.get(method) ?? 0, clock.now() + failure.afterMs));
      return new TryLater(`Slack rate-limits ${method}`, failure.afterMs);
    }
    if (isTokenFailure(failure.code))
      return new TryLater(`Slack rejected the bot's token (${failure.code})`, badTokenMs);
    if (isOutage(failure)) return new TryLater(`Slack shuts the bot out (${failure.code})`, badTokenMs);
    if (error instanceof ChannelHeld && !isGone(failure)) return new TryLater(error.message, heldMs);
    if (failure.code === "canvas_editing_locked")
      return new TryLater("The canvas is locked by another edit", noAnswerMs);
    const needed = error instanceof WebAPIPlatformError && "needed" in error.data ? String(error.data.needed) : "";
    return new Rejected(method, failure.code, needed.split(","));
  }

  async function call(method: Method, args: Args): Promise<JsonObject> {
    checkPause(method);
    try {
      return await api.call(method, args);
    } catch (error) {
      throw classifyError(method, error);
    }
  }

  return {
    botUserId,
    call,
    checkPause,
    unless: (codes, method, args) =>
      call(method, args).catch((error: unknown) => {
        if (error instanceof Rejected && codes.includes(error.code)) return null;
        throw error;
      }),
    all: (key, method, args) => allItems(key, (paging) => call(method, { ...args, ...paging })),
  };
}
