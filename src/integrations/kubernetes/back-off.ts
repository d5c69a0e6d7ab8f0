// Computes exponential back-off with jitter, so that many bots do not retry at the same moment.

import { backoffMs } from "../../core/async/backoff.ts";
import type { RandomBytes } from "../../core/ids.ts";
import type { Timing } from "./api.ts";

export class BackOff {
  readonly #timing: Timing;
  readonly #random: RandomBytes;
  #failures = 0;

  constructor(timing: Timing, random: RandomBytes) {
    this.#timing = timing;
    this.#random = random;
  }

  /** Returns a wait in ms, from half to all of the doubled delay. It is never less than the server asked for. */
  next(retryAfterMs: number | null): number {
    const delayMs = backoffMs(this.#failures, { firstMs: this.#timing.backOffMs, maxMs: this.#timing.maxBackOffMs });
    this.#failures = Math.min(this.#failures + 1, 16);
    const jittered = delayMs / 2 + (delayMs / 2) * ((this.#random(1)[0] ?? 0) / 255);
    return Math.round(retryAfterMs === null ? jittered : retryAfterMs + jittered / 2);
  }

  reset(): void {
    this.#failures = 0;
  }
}
