// Caches rows for as long as no other process can write them, so that transactions need not read them again.
// A halt or a freeze from another replica therefore still applies at once.
import type { Row } from "./worker-messages.ts";

/** null: there is no such row. undefined: it is not known. */
type Cached = Row | null | undefined;

/** The characters that are kept between transactions. A request can hold a manifest of megabytes. */
const maxChars = 2_000_000;
const entryOverheadChars = 200;

/** The rows of finished transactions. Its owner discards it when it gives up the write lock, or when a commit fails. */
export class RowCache {
  readonly #rows = new Map<string, Row | null>();
  #chars = 0;

  get(key: string): Cached {
    return this.#rows.get(key);
  }

  add(rows: ReadonlyMap<string, Row | null>): void {
    for (const [key, row] of rows) {
      this.#rows.set(key, row);
      this.#chars += entryOverheadChars;
      for (const value of Object.values(row ?? {})) if (typeof value === "string") this.#chars += value.length;
    }
    if (this.#chars > maxChars) this.clear();
  }

  clear(): void {
    this.#rows.clear();
    this.#chars = 0;
  }
}

/** The rows as one transaction sees them. Code that writes a row of a cached table must `set` it. */
export class TransactionRows {
  readonly #shared: RowCache;
  readonly #own = new Map<string, Row | null>();

  constructor(shared: RowCache) {
    this.#shared = shared;
  }

  get(table: CachedTable, id: string): Cached {
    const key = `${table}:${id}`;
    return this.#own.has(key) ? this.#own.get(key) : this.#shared.get(key);
  }

  set(table: CachedTable, id: string, row: Row | null): void {
    this.#own.set(`${table}:${id}`, row);
  }

  /** Caches a row that was read, unless it was written between the query and its answer. */
  read(table: CachedTable, id: string, row: Row | null): void {
    if (this.get(table, id) === undefined) this.set(table, id, row);
  }

  /** Later transactions see these rows. Not called for one that is rolled back. */
  share(): void {
    this.#shared.add(this.#own);
  }
}

export type CachedTable = "requests" | "request_steps" | "settings" | "digests" | "seen";
