// Random choices that a seed repeats.

import { hash } from "node:crypto";

export class Random {
  #state: number;

  constructor(seed: string) {
    this.#state = hash("sha256", seed, "buffer").readInt32BE();
  }

  /** From 0 to below 1, by Mulberry32. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }

  chance(share: number): boolean {
    return this.next() < share;
  }

  between(min: number, max: number): number {
    return min + Math.floor(this.next() * (max - min + 1));
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.between(0, choices.length - 1)] as T;
  }

  /** A count with this mean: Poisson's, or for a large mean a bell with the same variance. */
  count(mean: number): number {
    if (mean > 20) return Math.round(mean + 2 * Math.sqrt(mean) * (this.next() + this.next() + this.next() - 1.5));
    let count = 0;
    for (let product = this.next(); product > Math.exp(-mean); product *= this.next()) count += 1;
    return count;
  }

  bytes(length: number): Buffer {
    return Buffer.from(Array.from({ length }, () => this.between(0, 255)));
  }
}
