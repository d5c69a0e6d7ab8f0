// Finds the tables that a database's `tablesWithoutSecrets` names.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { listTablesWithoutSecrets, type TableName } from "../../../core/sql/tables-without-secrets.ts";
import type { Session } from "../port.ts";

export interface TableWithoutSecrets extends TableName {
  readonly oid: number;
}

/** A view, a foreign table and a table that others inherit from can show the rows of any table. It holds under any `search_path`. */
const tablesQuery = `SELECT c.oid, nspname, relname
FROM pg_catalog.json_to_recordset($1) AS listed (schema pg_catalog.name, name pg_catalog.name)
JOIN pg_catalog.pg_namespace n ON nspname OPERATOR(pg_catalog.=) listed.schema
JOIN pg_catalog.pg_class c ON relnamespace OPERATOR(pg_catalog.=) n.oid AND relname OPERATOR(pg_catalog.=) listed.name
WHERE relkind OPERATOR(pg_catalog.=) 'p' OR (relkind OPERATOR(pg_catalog.=) 'r'
  AND NOT EXISTS (SELECT FROM pg_catalog.pg_inherits WHERE inhparent OPERATOR(pg_catalog.=) c.oid))`;

/** It asks the server only if the entry lists a table. */
export async function findTablesWithoutSecrets(
  session: Pick<Session, "query">,
  entry: Pick<DatabaseEntry, "tablesWithoutSecrets">,
): Promise<readonly TableWithoutSecrets[]> {
  const listed = listTablesWithoutSecrets(entry);
  if (listed.length === 0) return [];

  const { rows } = await session.query(tablesQuery, { values: [JSON.stringify(listed)] });
  return rows.map(([oid, schema, name]) => ({ oid: Number(oid), schema: schema ?? "", name: name ?? "" }));
}
