// Answers the reads by key of one turn of the event loop with one query. After a shared commit, many steps ask at once.

type ReadMany<K, V> = (keys: readonly K[]) => Promise<ReadonlyMap<K, V>>;

/** Makes a read of one key from a read of many. */
export type ReadByKey = <K, V>(read: ReadMany<K, V>) => (key: K) => Promise<V | null>;

/** A request can hold a manifest of megabytes. */
const maxKeys = 16;

interface Batch<K, V> {
  readonly keys: Set<K>;
  readonly found: Promise<ReadonlyMap<K, V>>;
}

/** Nothing is cached: the query starts after the last of its keys was asked for, so it sees every earlier commit. */
export function gatherReads<K, V>(read: ReadMany<K, V>): (key: K) => Promise<V | null> {
  let openBatch: Batch<K, V> | null = null;
  const startBatch = (): Batch<K, V> => {
    const keys = new Set<K>();
    const found = new Promise((resolve) => setImmediate(resolve)).then(() => {
      if (openBatch?.keys === keys) openBatch = null;
      return read([...keys]);
    });
    return { keys, found };
  };
  return async (key) => {
    if (openBatch === null || (openBatch.keys.size === maxKeys && !openBatch.keys.has(key))) openBatch = startBatch();
    openBatch.keys.add(key);
    return (await openBatch.found).get(key) ?? null;
  };
}

/** Runs one query per read, without batching. This suits a local database. */
export const readEach: ReadByKey = (read) => async (key) => (await read([key])).get(key) ?? null;
