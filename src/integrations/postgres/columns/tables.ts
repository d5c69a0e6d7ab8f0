// Reads the columns of the tables that SQL names, and whether the login may read each.

import type { SqlName, SqlStatement } from "../../../core/sql/statements.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";

export interface Table extends SqlName {
  readonly fullName: string;
  readonly columns: readonly { readonly name: string; readonly quoted: string; readonly canRead: boolean }[];
}

export type FindTable = (name: SqlName) => Table | undefined;

const tablesQuery = `
SELECT nspname AS schema, relname AS name, format('%I.%I', nspname, relname) AS "fullName",
  json_agg(json_build_object('name', attname, 'quoted', quote_ident(attname),
    'canRead', has_column_privilege(c.oid, attnum, 'SELECT')) ORDER BY attnum) AS columns
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_attribute ON attrelid = c.oid
WHERE relname = ANY ($1::name[]) AND nspname = ANY ($2::name[]) AND attnum > 0 AND NOT attisdropped GROUP BY 1, 2`;

/** Every relation in the text. */
export function listNames(statements: readonly SqlStatement[]): readonly SqlName[] {
  return statements.flatMap(({ reads, writes, defines, locks, explainedWrite }) => {
    const written = [...writes, ...(explainedWrite?.writes ?? [])].map(({ relation }) => relation);
    return [...reads, ...written, ...defines, ...locks.flatMap(({ relation }) => relation ?? [])];
  });
}

/** Call it while the login's `search_path` holds. */
export async function readPath(session: Pick<Session, "query">): Promise<readonly string[]> {
  const { rows } = await session.query("SELECT pg_catalog.unnest(pg_catalog.current_schemas(true))");
  return rows.flat().map(String);
}

/** It needs `search_path = pg_catalog`. */
export async function readTablesIn(
  session: Session,
  names: readonly SqlName[],
  path: readonly string[],
): Promise<FindTable> {
  const schemas = [...path, ...names.flatMap(({ schema }) => schema ?? [])];
  const words = names.map(({ name }) => name);
  const tables = await select<Table>(session, tablesQuery, words, schemas);
  return ({ schema, name }) =>
    (schema === null ? path : [schema]).flatMap((one) =>
      tables.filter((table) => table.schema === one && table.name === name),
    )[0];
}
