// A Map with a maximum size, for caches that must not grow without limit.

export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxSize: number;
  readonly #whenFull: "drop-oldest" | "clear";

  /** With `clear`, any `set` on a full map empties it first. That suits entries that are cheap to make again. */
  constructor(maxSize: number, whenFull: "drop-oldest" | "clear" = "drop-oldest") {
    super();
    this.#maxSize = maxSize;
    this.#whenFull = whenFull;
  }

  /** As in any Map, a key that is there already keeps its place. Reading never changes the order. */
  override set(key: K, value: V): this {
    if (this.#whenFull === "clear" && this.size >= this.#maxSize) this.clear();
    super.set(key, value);
    if (this.size > this.#maxSize) this.delete(this.keys().next().value ?? key);
    return this;
  }

  /** Like `set`, but makes the key the last to be dropped. */
  setNewest(key: K, value: V): this {
    this.delete(key);
    return this.set(key, value);
  }
}
