// Compares the catalog with and without the changes of an open transaction.

import { isRefusal } from "../../../core/refusal.ts";
import type { SchemaComparison } from "../../../core/sql/schema-changes.ts";
import type { Counts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { readCommitted } from "./committed.ts";
import { listChanges } from "./difference.ts";
import { type CatalogRow, readNewRows, readOldRows } from "./rows.ts";
import { bookkeeping, sources } from "./sources.ts";

const tooMany = { kind: "unknown", why: "It changed too many objects to compare them." } as const;

/** `counts` are the transaction's. Only the catalogs that it wrote to are read. */
export async function compareSchema(transaction: Transaction, write: Write, counts: Counts): Promise<SchemaComparison> {
  const written = [...counts.values()].filter(({ isCatalog }) => isCatalog);
  const catalogs = written.map(({ table }) => table.replace("pg_catalog.", ""));
  const compared = sources.filter(({ catalog }) => catalogs.includes(catalog));
  const otherCatalogs = catalogs
    .filter((name) => !bookkeeping.includes(name) && !compared.some(({ catalog }) => catalog === name))
    .toSorted();
  if (compared.length === 0) return { kind: "compared", changes: [], otherCatalogs };

  const found = await readCommitted(transaction, write, async (committed): Promise<SchemaComparison> => {
    const oldRows: (readonly CatalogRow[])[] = [];
    const newRows: (readonly CatalogRow[])[] = [];
    for (const source of compared) {
      const before = await readOldRows(transaction.session, committed, source);
      const after = await readNewRows(transaction.session, committed, source);
      if (before === null || after === null) return tooMany;
      oldRows.push(before);
      newRows.push(after);
    }
    return { kind: "compared", changes: listChanges(oldRows.flat(), newRows.flat()), otherCatalogs };
  });
  return isRefusal(found) ? { kind: "unknown", why: found.message } : found;
}
