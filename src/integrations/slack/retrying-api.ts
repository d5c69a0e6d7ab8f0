// Wraps the Slack API for directory lookups: after a rate limit, calls of that method wait and are then paced.
import type { Clock } from "../../core/ports/clock.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Api } from "./clients.ts";
import { toFailure } from "./failure.ts";
import { makeRateLimitQueue, type RateLimitQueue } from "./rate-limit-queue.ts";
import { retrySlackCall } from "./retry.ts";
import type { Method } from "./scopes.ts";

/** Calls a minute, by the tier on each method's page. Other methods get the rate of Slack's widest tier. */
const perMinute: Partial<Readonly<Record<Method, number>>> = {
  "conversations.info": 50,
  "conversations.list": 20,
  "usergroups.list": 20,
  "users.conversations": 50,
  "users.info": 100,
  "users.list": 20,
};
const widestTier = 100;

export interface RetryingApi extends Api {
  /** For calls that are part of a large batch. Single calls go first. */
  readonly bulk: Api;
}

/** Only for methods that change nothing. Throws the last failure as soon as the answer would take longer than `forMs`. */
export function retryingApi(
  api: Api,
  { clock, forMs }: { readonly clock: Clock; readonly forMs: number },
): RetryingApi {
  const queues = new Map<Method, RateLimitQueue>();

  function queueOf(method: Method): RateLimitQueue {
    const queue = queues.get(method) ?? makeRateLimitQueue(clock, minuteMs / (perMinute[method] ?? widestTier));
    queues.set(method, queue);
    return queue;
  }

  function makeCall(isBulk: boolean): Api["call"] {
    return (method, args) => {
      const until = clock.now() + forMs;
      return retrySlackCall({ clock, forMs, unclearTries: 1 }, async () => {
        await queueOf(method).take({ isBulk, until });
        try {
          return await api.call(method, args);
        } catch (error) {
          const failure = toFailure(error);
          if (failure.kind === "rate-limited") queueOf(method).slowDown(failure.afterMs);
          throw error;
        }
      });
    };
  }

  return { call: makeCall(false), bulk: { call: makeCall(true) } };
}
