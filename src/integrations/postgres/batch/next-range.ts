// Finds the range of the next batch, and counts the rows in a range that nobody has written lately.

import type { Batches, KeyValue } from "../../../core/sql/batches.ts";
import type { BatchJob } from "../../../core/sql/database-batches.ts";
import type { Transaction } from "../write/transaction.ts";
import { type BoundSql, lastKeyQuery, nthKeyQuery, type Range, rangeCondition } from "./range.ts";

export interface NextRange extends Pick<Batches, "last" | "reached"> {
  /** Null for an empty table. */
  readonly range: Range | null;
}

export const noRange: NextRange = { range: null, last: [], reached: null };

export async function findNextRange(transaction: Transaction, job: BatchJob, done: Batches | null): Promise<NextRange> {
  const position = done ?? job.rest;
  const last = position?.last ?? (await readRow(transaction, job, lastKeyQuery(job.plan)));
  if (last === undefined) return noRange;
  const after = position?.reached ?? null;
  const upTo = (await readRow(transaction, job, nthKeyQuery(job.plan, { after, upTo: last }, job.rows))) ?? last;
  return { range: { after, upTo }, last, reached: upTo.every((value, at) => value === last[at]) ? null : upTo };
}

/** Transactions that began after this one have a negative age. So may a row that was frozen billions of them ago. */
const minAge = -10_000_000;

/** Those that were last written before the transaction `id`. */
export async function countOlderRows(
  transaction: Transaction,
  job: BatchJob,
  { range, id }: { readonly range: Range; readonly id: string },
): Promise<number> {
  const { text: condition, values } = rangeCondition(job.plan, range);
  const text = `SELECT pg_catalog.count(*) FROM ${job.plan.table} WHERE ${condition} AND pg_catalog.age(xmin)
    NOT BETWEEN ${minAge} AND pg_catalog.age($${values.length + 1}::pg_catalog.xid8::pg_catalog.xid)`;
  return Number((await readRow(transaction, job, { text, values: [...values, id] }))?.[0]);
}

/** With the plan's settings, since row security may rest on them. */
async function readRow(transaction: Transaction, { plan }: BatchJob, query: BoundSql): Promise<KeyValue | undefined> {
  const { rows } = await transaction.queryAsLogin(query.text, { values: query.values, withinMs: plan.timeoutMs });
  return rows[0]?.map(String);
}
