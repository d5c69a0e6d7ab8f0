// A real-time clock that a test can move forward. A jump wakes every wait that falls due.
import type { Clock } from "../../src/core/ports/clock.ts";

export class JumpClock implements Clock {
  #ahead = 0;
  readonly #waiting = new Set<() => void>();
  readonly #lengths = new Map<() => void, number>();

  now(): number {
    return Date.now() + this.#ahead;
  }

  jump(ms: number): void {
    this.#ahead += ms;
    for (const look of [...this.#waiting]) look();
  }

  /** Ends the waits of exactly this length without moving the time, so no lease runs out with them. */
  expire(ms: number): void {
    for (const [done, length] of [...this.#lengths]) if (length === ms) done();
  }

  wait(ms: number, signal?: AbortSignal): Promise<void> {
    const until = this.now() + ms;
    return new Promise((resolve) => {
      if (signal?.aborted === true) return resolve();
      const done = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(look);
        this.#lengths.delete(done);
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const look = (): void => {
        clearTimeout(timer);
        const left = until - this.now();
        if (left <= 0) done();
        else timer = setTimeout(look, Math.min(left, 2_147_483_647));
      };
      let timer: NodeJS.Timeout | undefined;
      this.#waiting.add(look);
      this.#lengths.set(done, ms);
      signal?.addEventListener("abort", done, { once: true });
      look();
    });
  }
}
