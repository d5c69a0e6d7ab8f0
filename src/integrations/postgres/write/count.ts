// Counts the rows that a transaction has changed, in every table. A command tag misses cascades, triggers and WITH.

import type { ChangedRows, TableCount } from "../../../core/sql/database-writes.ts";
import { changedByTag } from "../../../core/sql/tags.ts";
import type { Transaction } from "./transaction.ts";

interface Count extends TableCount {
  readonly isCatalog: boolean;
}

/** By the table's oid. */
export type Counts = ReadonlyMap<string, Count>;

/** TOAST tables are left out: one long value is many rows there. */
const countsQuery = `SELECT * FROM (
  SELECT c.oid, format('%I.%I', nspname, relname), nspname = 'pg_catalog',
    pg_stat_get_xact_tuples_inserted(c.oid) AS inserted, pg_stat_get_xact_tuples_updated(c.oid) AS updated,
    pg_stat_get_xact_tuples_deleted(c.oid) AS deleted
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'm')
) counts WHERE inserted + updated + deleted > 0`;

const sum = ({ inserted, updated, deleted }: TableCount): number => inserted + updated + deleted;

/** They include the backend's last transactions, which behind a pooler were other clients'. */
export async function readCounts(transaction: Transaction): Promise<Counts> {
  const { rows } = await transaction.query(countsQuery);
  return new Map(
    rows.map(([oid, table, isCatalog, inserted, updated, deleted]) => [
      oid ?? "",
      {
        table: table ?? "",
        isCatalog: isCatalog === "t",
        inserted: Number(inserted),
        updated: Number(updated),
        deleted: Number(deleted),
      },
    ]),
  );
}

/** A backend reports and resets its counts only between transactions, so the difference is this transaction's. */
export function subtractCounts(after: Counts, before: Counts): Counts {
  const differences = [...after].map(([oid, count]) => {
    const since = (key: "inserted" | "updated" | "deleted") => Math.max(0, count[key] - (before.get(oid)?.[key] ?? 0));
    const own = { ...count, inserted: since("inserted"), updated: since("updated"), deleted: since("deleted") };
    return [oid, own] as const;
  });
  return new Map(differences.filter(([, count]) => sum(count) > 0));
}

/** `tags` are those of the statements, such as `INSERT 0 3`. */
export function toChangedRows(counts: Counts, tags: readonly string[]): ChangedRows {
  const tables = [...counts.values()]
    .flatMap(({ isCatalog, ...count }) => (isCatalog ? [] : [count]))
    .toSorted((a, b) => sum(b) - sum(a) || (a.table < b.table ? -1 : 1));
  const reported = tags.map((tag) => changedByTag(tag) ?? 0);
  const add = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);
  return { tables, total: Math.max(add(tables.map(sum)), add(reported)) };
}
