// Checks before each COMMIT that the schema is as approved. The whole check costs as much as a small batch,
// so it is repeated only when a row of the catalog has changed.

import type { BatchPlan } from "../../../core/sql/batch-plan.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { Counts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { findUnapproved } from "../write/unapproved.ts";
import { checkTable } from "./plan.ts";
import { readTable } from "./table.ts";

const catalogs = "attrdef cast class constraint namespace operator policy proc rewrite trigger type".split(" ");

/** A changed row has a new `xmin`. Oids below 16384 come with PostgreSQL. Its second value: any foreign table exists. */
const stampQuery = `SELECT concat_ws(' ', count(*), sum(hashtextextended(xmin::text, 0))), EXISTS (TABLE pg_foreign_table)
FROM (${catalogs.map((name) => `SELECT xmin FROM pg_${name} WHERE oid >= 16384`).join(" UNION ALL ")}
  UNION ALL SELECT xmin FROM pg_inherits UNION ALL SELECT xmin FROM pg_attribute WHERE attrelid = to_regclass($1)) versions`;

export interface CheckedSchema {
  readonly kind: "checked";
  readonly stamp: string;
  /** Of the table and its partitions. */
  readonly ids: readonly string[];
  readonly ordering: string;
  readonly tableRows: number;
}

interface Check {
  readonly write: Write;
  readonly plan: BatchPlan;
  readonly counts: Counts;
  readonly known: CheckedSchema | null;
}

export const tableChanged: RollbackCause = {
  kind: "refused",
  message: "The schema has changed since the approval: the table or its key is no longer the same.",
};

export async function checkSchema(transaction: Transaction, check: Check): Promise<CheckedSchema | RollbackCause> {
  const { write, plan, counts, known } = check;
  const [versions, hasForeign] = (await transaction.query(stampQuery, { values: [plan.table] })).rows[0] ?? [];
  const stamp = JSON.stringify([versions, transaction.schemas]);
  const mayWriteForeign = hasForeign !== "f" && write.sql.hiddenCode !== undefined;
  const hasRunDdl = [...counts.values()].some(({ isCatalog }) => isCatalog);
  // A stricter isolation shows the catalog as it was before the statement had its locks.
  if (known?.stamp === stamp && transaction.isReadCommitted && !mayWriteForeign && !hasRunDdl) return known;
  const unapproved = await findUnapproved(transaction, write, counts);
  if (unapproved !== null) return unapproved;
  const table = await readTable(transaction.session, plan.table);
  const key = table?.keys.find(({ columns }) => JSON.stringify(columns) === JSON.stringify(plan.key));
  if (table === undefined || key === undefined || write.statements.some((one) => checkTable(table, one) !== null))
    return tableChanged;
  return { kind: "checked", stamp, ids: table.ids, ordering: key.ordering, tableRows: table.rows };
}
