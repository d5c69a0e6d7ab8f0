// Delays a restart until running changes have ended, so that it does not leave their outcome unknown.
import type { Clock } from "../core/ports/clock.ts";
import type { Store } from "../core/ports/store.ts";
import type { AppContext } from "./base.ts";

const pollMs = 100;
/** Verifying a rollout may take long. It continues after the restart. */
const maxWaitMs = 20_000;

/** Resolves when no request is executing or verifying, after `maxWaitMs` at the latest, or at once when stopped. */
async function whenIdle(store: Pick<Store, "requests">, clock: Clock, stopped: AbortSignal): Promise<void> {
  const until = clock.now() + maxWaitMs;
  while (!stopped.aborted && clock.now() < until) {
    const [busy] = await store.requests.list({ states: ["executing", "verifying"], limit: 1 });
    if (busy === undefined) return;
    await clock.wait(pollMs, stopped);
  }
}

export interface PendingRestart {
  /** Resolves when the bot should restart. */
  readonly restartNeeded: Promise<void>;
  /** Requests the restart. Further calls have no effect. */
  whenIdle(): void;
}

export function makePendingRestart(
  { clock, log, closing }: AppContext,
  store: Pick<Store, "requests">,
): PendingRestart {
  const stopped = new AbortController();
  closing.add(async () => stopped.abort());
  const { promise, resolve } = Promise.withResolvers<void>();
  let isRequested = false;
  return {
    restartNeeded: promise,
    whenIdle() {
      if (isRequested) return;
      isRequested = true;
      whenIdle(store, clock, stopped.signal)
        .catch((error: unknown) =>
          log.warn("restarting without waiting for running changes", {
            error: error instanceof Error ? error : undefined,
          }),
        )
        .then(resolve, resolve);
    },
  };
}
