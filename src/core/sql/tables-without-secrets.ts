// Reads the names under a database's `tablesWithoutSecrets`.

import type { DatabaseEntry } from "../config/databases.ts";
import { parseHiddenColumn } from "./hidden-columns.ts";
import type { SqlName } from "./statements.ts";

/** As the catalog spells it. */
export interface TableName {
  readonly schema: string;
  readonly name: string;
}

/**
 * Returns null unless the text is `[SCHEMA.]TABLE`, written as in SQL. The schema defaults to `public`, since a namesake
 * in another schema may hold secrets.
 */
export function parseTableName(text: string): TableName | null {
  const column = parseHiddenColumn(`${text}.any_column`);
  return column === null ? null : { schema: column.schema ?? "public", name: column.table };
}

type Entry = Pick<DatabaseEntry, "tablesWithoutSecrets">;

export function listTablesWithoutSecrets({ tablesWithoutSecrets = [] }: Entry): readonly TableName[] {
  return tablesWithoutSecrets.flatMap((text) => parseTableName(text) ?? []);
}

/** Only the database knows which table a name without a schema stands for, and whether it is a view. */
export function mayBeWithoutSecrets(entry: Entry, { schema, name }: SqlName): boolean {
  return listTablesWithoutSecrets(entry).some(
    (table) => table.name === name && (schema ?? table.schema) === table.schema,
  );
}
