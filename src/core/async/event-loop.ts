// Yields to the event loop between pieces of CPU-heavy work, so that they don't block everything else.

let last: Promise<void> = Promise.resolve();

export function yieldToEventLoop(): Promise<void> {
  last = last.then(() => new Promise((resolve) => setImmediate(resolve)));
  return last;
}

const sliceMs = 20;

/** For a long loop: await the result in each round. It lets other work run once the loop has had its time slice. */
export function timeSlices(): () => Promise<void> {
  let since = performance.now();
  return async () => {
    if (performance.now() - since < sliceMs) return;
    await yieldToEventLoop();
    since = performance.now();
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
