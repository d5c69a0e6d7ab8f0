// Retries a Slack call, waiting as long as Slack asks or with exponential back-off.

import { backoffMs } from "../../core/async/backoff.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { type Failure, toFailure } from "./failure.ts";

export interface SlackRetryOptions {
  readonly clock: Clock;
  /** The total time for retries. A wait that would end later is not started. */
  readonly forMs: number;
  /** How often a call with an unknown outcome is retried. By default, until the time is up. */
  readonly unclearTries?: number;
  /** Ends the waiting: the call is made once more, and its failure is thrown. */
  readonly hurry?: AbortSignal;
  /** Called before each wait. */
  readonly waits?: (failure: Failure, inMs: number) => void;
}

/**
 * Returns the call's result. Throws its failure if Slack refuses it, or when the retries end.
 * `mayHaveArrived` is true if an earlier attempt got no answer, and so may have taken effect.
 */
export async function retrySlackCall<T>(
  options: SlackRetryOptions,
  call: (mayHaveArrived: boolean) => Promise<T>,
): Promise<T> {
  const { clock, forMs, unclearTries = Number.POSITIVE_INFINITY, hurry, waits } = options;
  const until = clock.now() + forMs;
  let unclearCount = 0;
  for (let failures = 0; ; failures += 1) {
    const isLast = hurry?.aborted === true;
    try {
      return await call(unclearCount > 0);
    } catch (error) {
      const failure = toFailure(error);
      if (failure.kind === "unknown") unclearCount += 1;
      const inMs = retryDelayMs(failure, failures);
      if (inMs === null || isLast || unclearCount > unclearTries || clock.now() + inMs > until) throw error;
      waits?.(failure, inMs);
      await clock.wait(inMs, hurry);
    }
  }
}

const firstWaitMs = 250;
const maxWaitMs = 15_000;

/** Null if a retry can't help. */
function retryDelayMs(failure: Failure, failures: number): number | null {
  if (failure.kind === "refused") return null;
  return failure.kind === "rate-limited"
    ? failure.afterMs
    : backoffMs(failures, { firstMs: firstWaitMs, maxMs: maxWaitMs });
}
