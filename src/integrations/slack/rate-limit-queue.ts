// Queues Slack calls after a rate limit, with single calls ahead of batch calls.
import { WebAPIRateLimitedError } from "@slack/web-api";
import type { Clock } from "../../core/ports/clock.ts";

interface QueuedCall {
  readonly isBulk: boolean;
  /** The latest time at which the call is still useful. */
  readonly until: number;
}

export interface RateLimitQueue {
  /** Resolves when the call may be made. Throws a rate-limit error as soon as it is known to be too late. */
  take(queued: QueuedCall): Promise<void>;
  /** Slack asked for this wait. */
  slowDown(afterMs: number): void;
}

interface WaitingCall extends QueuedCall {
  readonly turn: PromiseWithResolvers<void>;
}

/** Single calls first, then by deadline: a call that is being retried has waited longest. */
const compareCalls = (a: QueuedCall, b: QueuedCall): number => Number(a.isBulk) - Number(b.isBulk) || a.until - b.until;

/** Slack allows bursts, so calls are paced only for this long after it has asked for a wait. */
const pacedForMs = 60_000;

export function makeRateLimitQueue(clock: Clock, everyMs: number): RateLimitQueue {
  let nextAt = 0;
  let pacedUntil = 0;
  let waiting: readonly WaitingCall[] = [];
  let isServing = false;

  function refuseLate(): void {
    const now = clock.now();
    const kept: WaitingCall[] = [];
    for (const call of waiting) {
      const at = Math.max(now, nextAt) + kept.length * everyMs;
      if (at <= call.until) kept.push(call);
      else call.turn.reject(new WebAPIRateLimitedError(Math.ceil((at - now) / 1000)));
    }
    waiting = kept;
  }

  async function serve(): Promise<void> {
    if (isServing) return;
    isServing = true;
    while (waiting.length > 0) {
      const inMs = nextAt - clock.now();
      if (inMs > 0) {
        await clock.wait(inMs);
        continue;
      }
      const [first, ...others] = waiting;
      waiting = others;
      nextAt = clock.now() + everyMs;
      first?.turn.resolve();
    }
    isServing = false;
  }

  return {
    async take(queued) {
      if (clock.now() >= pacedUntil) return;
      const turn = Promise.withResolvers<void>();
      waiting = [...waiting, { ...queued, turn }].sort(compareCalls);
      refuseLate();
      void serve();
      return turn.promise;
    },
    slowDown(afterMs) {
      nextAt = Math.max(clock.now() + afterMs, nextAt);
      pacedUntil = nextAt + pacedForMs;
      refuseLate();
    },
  };
}
