// Finds the rows with which a statement fills a new table or a materialized view. The card says that these don't count.
// All else counts: what its WITH or its functions change, and what later statements do to the new table.

import type { SqlStatement } from "../../../core/sql/statements.ts";
import { type Counts, readCounts, subtractCounts } from "./count.ts";
import type { Transaction } from "./transaction.ts";

const fillingCommands = /^(?:CREATE (?:TABLE|MATERIALIZED VIEW) AS|SELECT INTO|REFRESH MATERIALIZED VIEW)$/;

const relationsQuery =
  "SELECT oid, relkind = 'm' FROM pg_class WHERE relkind = 'm' OR (relkind = 'r' AND relname = $1)";

/** Call it before a statement, and the function that it returns after it, with its tag. */
export async function watchFilling(
  transaction: Transaction,
  statement: SqlStatement | undefined,
): Promise<(tag: string) => Promise<Counts>> {
  if (statement === undefined || !fillingCommands.test(statement.command)) return async () => new Map();
  const before = await look(transaction, statement);
  return async (tag) => {
    const after = await look(transaction, statement);
    const changed = [...subtractCounts(after.counts, before.counts)];
    // No INSERT, UPDATE or DELETE can change a materialized view.
    const views = changed.filter(([oid]) => after.views.includes(oid));
    const created = changed.find(([oid]) => after.tables.includes(oid) && !before.tables.includes(oid));
    if (created === undefined) return new Map(views);
    const [oid, count] = created;
    const inserted = Math.min(count.inserted, Number(/^SELECT (\d+)$/.exec(tag)?.[1] ?? 0));
    return new Map(views).set(oid, { ...count, inserted, updated: 0, deleted: 0 });
  };
}

/** `tables` are those of all schemas that have the name of the new one. */
async function look(transaction: Transaction, { defines }: SqlStatement) {
  await transaction.useCatalog();
  const { rows } = await transaction.query(relationsQuery, { values: [defines[0]?.name ?? ""] });
  const oids = (isView: "t" | "f") => rows.filter((row) => row[1] === isView).map(([oid]) => oid);
  return { views: oids("t"), tables: oids("f"), counts: await readCounts(transaction) };
}
