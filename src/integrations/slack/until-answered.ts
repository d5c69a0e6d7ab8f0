// Retries a Slack call that start-up needs until Slack answers, and reports why it is waiting.
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { failureText } from "./failure.ts";
import { retrySlackCall } from "./retry.ts";

/** Called before each wait, with the reason. */
export type WaitListener = (why: string) => void;

export interface UntilAnsweredPorts {
  readonly clock: Clock;
  readonly log: Log;
  readonly waits?: WaitListener;
  /** Ends the retries with an error. */
  readonly stopping?: AbortSignal;
}

/** Throws Slack's refusals, which a retry can't fix. */
export function retryUntilAnswered<T>(ports: UntilAnsweredPorts, ask: () => Promise<T>): Promise<T> {
  const { clock, log, waits, stopping = new AbortController().signal } = ports;
  return retrySlackCall(
    {
      clock,
      forMs: Number.POSITIVE_INFINITY,
      hurry: stopping,
      waits: (failure, inMs) => {
        const why = failureText(failure);
        if (!stopping.aborted) log.warn("waiting for slack to start", { why, inMs });
        waits?.(why);
      },
    },
    () => {
      stopping.throwIfAborted();
      return ask();
    },
  );
}
