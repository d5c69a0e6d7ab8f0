// Limits the connections of one login, so that a database that hangs can't collect them.

import { onAbort } from "./abort.ts";

const maxOpen = 4;
const maxWaiting = 16;

export class Slots {
  #open = 0;
  readonly #waiting = new Set<() => void>();

  /** Returns false if the signal aborts first, or at once if too many wait. After true, call `release`. */
  async take(signal: AbortSignal): Promise<boolean> {
    if (this.#open < maxOpen) {
      this.#open += 1;
      return true;
    }
    if (this.#waiting.size >= maxWaiting) return false;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const give = () => resolve(true);
    this.#waiting.add(give);
    const stopListening = onAbort(signal, () => {
      this.#waiting.delete(give);
      resolve(false);
    });
    return await promise.finally(stopListening);
  }

  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#open -= 1;
    else if (this.#waiting.delete(next)) next();
  }
}
