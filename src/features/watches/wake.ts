// Lets commands and hooks wake the loop of watches in this process. The loop on another replica polls instead.
import type { Clock } from "../../core/ports/clock.ts";
import type { Store } from "../../core/ports/store.ts";

export class Wakeup {
  #isWoken = false;
  #waiting: AbortController | null = null;

  wake(): void {
    this.#isWoken = true;
    this.#waiting?.abort("woken");
  }

  /** Returns at once if `wake` was called since the last wait ended. */
  async wait(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
    if (!this.#isWoken && !signal.aborted) {
      const waiting = new AbortController();
      const stop = (): void => waiting.abort("stopped");
      this.#waiting = waiting;
      signal.addEventListener("abort", stop);
      await clock.wait(ms, waiting.signal);
      signal.removeEventListener("abort", stop);
      this.#waiting = null;
    }
    this.#isWoken = false;
  }
}

const wakeups = new WeakMap<Store, Wakeup>();

export function storeWakeup(store: Store): Wakeup {
  const wakeup = wakeups.get(store) ?? new Wakeup();
  wakeups.set(store, wakeup);
  return wakeup;
}
