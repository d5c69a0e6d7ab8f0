// The port to a table that holds one JSON document for each id.

export interface RowReads<T> {
  get(id: string): Promise<T | null>;
  /** Ordered by id. */
  all(): Promise<readonly T[]>;
}

export interface RowWrites<T> extends RowReads<T> {
  /** Replaces the row with the same id. */
  put(row: T): Promise<void>;
  remove(id: string): Promise<void>;
}
