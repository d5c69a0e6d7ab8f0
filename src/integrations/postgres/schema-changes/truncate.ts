// Finds the tables that a TRUNCATE with CASCADE has emptied, although its plan did not name them.

import type { SqlStatement } from "../../../core/sql/statements.ts";
import { select } from "../inspect/catalog.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { type CascadeCheck, toCascadeCause } from "./cascade.ts";

interface LockedTable {
  readonly schema: string;
  readonly bareName: string;
  readonly name: string;
  readonly file: string;
}

/** A partition goes by its table's name, as in the plan. These functions see the present under any isolation. */
const nameSql = (id: string): string =>
  `(pg_identify_object('pg_class'::regclass, coalesce(pg_partition_root(${id}), ${id}), 0)).identity`;

const lockedQuery = `SELECT o.schema, o.name AS "bareName", pg_relation_filenode(relation)::text AS file,
  ${nameSql("relation")} AS name
FROM pg_locks, pg_identify_object('pg_class'::regclass, relation, 0) o
WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode = 'AccessExclusiveLock'
  AND pg_relation_filenode(relation) IS NOT NULL AND o.type = 'table'`;

/** TRUNCATE gives a new file to each table that is older than the transaction. */
async function watchEmptied({ session }: Transaction): Promise<() => Promise<readonly LockedTable[]>> {
  const readLocked = () => select<LockedTable>(session, lockedQuery);
  const oldFiles = new Set((await readLocked()).map(({ file }) => file));
  return async () => (await readLocked()).filter(({ file }) => !oldFiles.has(file));
}

export async function watchTruncate(
  transaction: Transaction,
  { sql }: Write,
  { writes }: SqlStatement,
): Promise<CascadeCheck> {
  const listEmptied = await watchEmptied(transaction);
  const planned = new Set(sql.tables.filter(({ operation }) => operation === "truncate").map(({ name }) => name));

  // The script may have renamed it, so that the plan has another name.
  const isTyped = ({ schema, bareName }: LockedTable): boolean =>
    writes.some(({ relation }) => {
      const schemas = relation.schema === null ? transaction.schemas : [relation.schema];
      return relation.name === bareName && schemas.includes(schema);
    });

  return async () => {
    const unnamed = (await listEmptied()).filter((table) => !planned.has(table.name) && !isTyped(table));
    return toCascadeCause(unnamed.map(({ name }) => `the rows of ${name}`));
  };
}

const linkedQuery = `SELECT name FROM (
  SELECT ${nameSql("conrelid")} AS name, ${nameSql("confrelid")} AS target FROM pg_constraint WHERE contype = 'f') keys
WHERE name <> target AND name = ANY ($1::text[]) AND target = ANY ($1::text[])`;

/** The function that it returns lists the tables that were since emptied with one that they refer to. */
export async function watchLinkedTables(transaction: Transaction): Promise<() => Promise<readonly string[]>> {
  const listEmptied = await watchEmptied(transaction);

  return async () => {
    const emptied = (await listEmptied()).map(({ name }) => name);
    const linked = await select<{ name: string }>(transaction.session, linkedQuery, emptied);
    return linked.map(({ name }) => name);
  };
}
