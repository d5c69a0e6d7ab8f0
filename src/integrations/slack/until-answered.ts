// Retries a Slack call that start-up needs until Slack answers, and reports why it is waiting.
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { failureText } from "./failure.ts";
import { retrySlackCall } from "./retry.ts";

/** Called before each wait, with the reason. */
export type WaitListener = (why: string) => void;

/** Throws Slack's refusals, which a retry can't fix. */
export function retryUntilAnswered<T>(
  ports: { readonly clock: Clock; readonly log: Log; readonly waits?: WaitListener },
  ask: () => Promise<T>,
): Promise<T> {
  const { clock, log, waits } = ports;
  return retrySlackCall(
    {
      clock,
      forMs: Number.POSITIVE_INFINITY,
      waits: (failure, inMs) => {
        const why = failureText(failure);
        log.warn("waiting for slack to start", { why, inMs });
        waits?.(why);
      },
    },
    ask,
  );
}
