// Lets the callers of one turn of the event loop share a read.
import { getOrCompute } from "./memoize.ts";

/** The read starts after all of its callers have asked, so none of them gets a value from before its call. */
export function batchByTurn<K, T>(read: (key: K) => Promise<T>): (key: K) => Promise<T> {
  const pending = new Map<K, Promise<T>>();
  return (key) =>
    getOrCompute(pending, key, async () => {
      await new Promise((resolve) => setImmediate(resolve));
      pending.delete(key);
      return read(key);
    });
}
