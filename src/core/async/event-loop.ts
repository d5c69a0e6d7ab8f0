// Yields to the event loop between pieces of CPU-heavy work, so that they don't block everything else.

import { AsyncLocalStorage } from "node:async_hooks";

/** How long a piece of work may hold the event loop, and how it then waits. */
export interface Pace {
  readonly sliceMs: number;
  yield(): Promise<void>;
}

const pace = new AsyncLocalStorage<Pace>();
let lastYield: Promise<void> = Promise.resolve();

export function yieldOneTurn(): Promise<void> {
  lastYield = lastYield.then(() => new Promise((resolve) => setImmediate(resolve)));
  return lastYield;
}

export const withPace = <T>(own: Pace, work: () => T): T => pace.run(own, work);
export const yieldToEventLoop = (): Promise<void> => pace.getStore()?.yield() ?? yieldOneTurn();
export const sliceMs = (): number => pace.getStore()?.sliceMs ?? 20;

/** Returns a function to await in each round of a long loop. It lets other work run once the loop has had its time slice. */
export function timeSlices(): () => Promise<void> {
  const pauseIfDue = slicePauses();
  return () => pauseIfDue() ?? Promise.resolve();
}

/** The returned function gives null while the time slice lasts. */
function slicePauses(): () => Promise<void> | null {
  const maxMs = sliceMs();
  let sliceStart = performance.now();
  const pause = async (): Promise<void> => {
    await yieldToEventLoop();
    sliceStart = performance.now();
  };
  return () => (performance.now() - sliceStart < maxMs ? null : pause());
}

/** Like `map`, but lets other work run in between. */
export async function mapInSlices<T, R>(items: Iterable<T>, work: (item: T) => R): Promise<R[]> {
  const pauseIfDue = slicePauses();
  const results: R[] = [];
  for (const item of items) {
    results.push(work(item));
    // An await for each item would cost more than most work.
    const paused = pauseIfDue();
    if (paused !== null) await paused;
  }
  return results;
}
