// What is stored of the progress of a write in batches.

import type { ChangedRows, TransactionId } from "./database-writes.ts";

/** The text of each column. It is a row's data, so no channel, log or audit record gets it. */
export type KeyValue = readonly string[];

/** The sum of all batches up to one. Its size does not depend on their number. */
export interface Batches {
  readonly count: number;
  readonly changed: ChangedRows;
  readonly warnings: number;
  /** The bot's own warnings, as in `WriteReport`. Older releases stored none. */
  readonly caveats?: readonly string[];
  /** The rows that the statement itself changed, also in the requests that this one continues. Older releases stored none. */
  readonly ownRows?: number;
  /** The upper end of the last range. Null: no range is left. */
  readonly reached: KeyValue | null;
  /** The highest key when the first batch began. */
  readonly last: KeyValue;
  /** The table's oid, and the types and collations of its key. With others, the stored keys mean nothing. */
  readonly ordering: string;
  /** By the table's statistics. Zero if it has none. */
  readonly tableRows: number;
  /** Of the last batch. */
  readonly transaction: TransactionId;
  /** Set from a takeover until a batch shows that the store was up to date: the last transaction that the store knew. */
  readonly resumedAfter?: string;
}

export const countOwnRows = ({ ownRows, changed }: Batches): number => ownRows ?? changed.total;

/** Stored before each COMMIT. `after` holds if its transaction has committed, and `before` if not. */
export interface LastBatch {
  readonly before: Batches | null;
  readonly after: Batches;
}
