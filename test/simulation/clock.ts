// A clock that jumps from one timer to the next, once the process has nothing left to do.

import { setImmediate as nextTurn } from "node:timers/promises";
import type { Timeline } from "../../demo/cluster/timeline.ts";

interface Timer {
  readonly dueAt: number;
  run: (() => void) | null;
}

/** More work than this in one moment is an endless loop. */
const maxTurns = 5_000;

async function settle(): Promise<void> {
  for (let turns = 0; turns < maxTurns;) {
    await nextTurn();
    const pending = process.getActiveResourcesInfo();
    if (pending.includes("Immediate")) turns += 1;
    // A module that is loaded late is read from disk.
    else if (!pending.some((resource) => /^(FSReq|CloseReq)/.test(resource))) return;
  }
  throw new Error("the bot never becomes idle");
}

export class EventClock implements Timeline {
  #now: number;
  /** The next one is last. */
  #timers: Timer[] = [];

  constructor(startMs: number) {
    this.#now = startMs;
  }

  now(): number {
    return this.#now;
  }

  after(delayMs: number, run: () => void): () => void {
    const timer: Timer = { dueAt: this.#now + Math.max(0, Math.ceil(delayMs)), run };
    this.#timers.splice(this.#timers.findLastIndex(({ dueAt }) => dueAt > timer.dueAt) + 1, 0, timer);
    return () => {
      timer.run = null;
    };
  }

  async run(ms: number): Promise<void> {
    const until = this.#now + ms;
    await settle();
    while (this.#fireNext(until)) await settle();
    this.#now = until;
  }

  /** Runs until the work is done. Throws if that takes five minutes. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const until = this.#now + 300_000;
    let isDone = false;
    void Promise.allSettled([work]).then(() => {
      isDone = true;
    });
    for (await settle(); !isDone; await settle()) if (!this.#fireNext(until)) throw new Error("the work hangs");
    return work;
  }

  /** Timers that are due meanwhile fire once afterwards, as on a machine that slept. */
  skip(ms: number): void {
    this.#now += ms;
  }

  stop(): void {
    this.#timers = [];
  }

  /** Fires all timers of the next moment that has any. */
  #fireNext(until: number): boolean {
    let fired = 0;
    for (let next = this.#timers.at(-1); next !== undefined; next = this.#timers.at(-1)) {
      if (next.dueAt > (fired > 0 ? this.#now : until)) break;
      this.#timers.pop();
      if (next.run === null) continue;
      this.#now = Math.max(this.#now, next.dueAt);
      next.run();
      if (++fired > maxTurns) throw new Error("the cluster never becomes idle");
    }
    return fired > 0;
  }
}
