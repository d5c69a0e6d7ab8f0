// Yields to the event loop between pieces of CPU-heavy work, so that they don't block everything else.

let lastYield: Promise<void> = Promise.resolve();

export function yieldToEventLoop(): Promise<void> {
  lastYield = lastYield.then(() => new Promise((resolve) => setImmediate(resolve)));
  return lastYield;
}

const sliceMs = 20;

/** Returns a function to await in each round of a long loop. It lets other work run once the loop has had its time slice. */
export function timeSlices(): () => Promise<void> {
  let sliceStart = performance.now();
  return async () => {
    if (performance.now() - sliceStart < sliceMs) return;
    await yieldToEventLoop();
    sliceStart = performance.now();
  };
}

/** Like `map`, but lets other work run in between. */
export async function mapInSlices<T, R>(items: Iterable<T>, work: (item: T) => R): Promise<R[]> {
  const pause = timeSlices();
  const results: R[] = [];
  for (const item of items) {
    results.push(work(item));
    await pause();
  }
  return results;
}
