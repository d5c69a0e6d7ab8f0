// Has the store erase the encrypted plans that nothing needs any more, at the start and then every hour.
import type { Store } from "../core/ports/store.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { hourMs } from "../core/time/duration.ts";
import type { AppContext } from "./base.ts";

/** Every replica runs it. While there is nothing to erase, a round is one read. */
export function keepErasingPlans({ clock, log, closing }: AppContext, store: Store): void {
  const stopping = new AbortController();
  const logFailure = (error: unknown): void => log.warn("could not erase old plans", { why: errorMessage(error) });
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      await store.eraseUnneededPlans().catch(logFailure);
      await clock.wait(hourMs, stopping.signal);
    }
  };

  const running = run();
  closing.add(async () => {
    stopping.abort();
    await running;
  });
}
