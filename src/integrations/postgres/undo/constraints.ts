// Reads the constraints of a table that a query can test saved rows against. It needs `search_path = pg_catalog`.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";
import { columnNames, readTablesByName } from "./catalog.ts";
import { listHidden } from "./readable.ts";

export type Constraint = { readonly name: string; readonly columns: readonly string[] } & (
  | { readonly kind: "foreign-key"; readonly parent: string; readonly referenced: readonly string[] }
  | { readonly kind: "check"; readonly expression: string }
  | { readonly kind: "unique" }
);

const table = "($1::oid[])[1]";

/** These two fields came with PostgreSQL 18. */
const isOrdinary = `NOT (to_jsonb(k) @> '{"conenforced": false}' OR to_jsonb(k) @> '{"conperiod": true}')`;

/** A parent row that the login can't see would pass for a missing one. */
const foreignKeys = `
SELECT 'foreign-key' AS kind, conname AS name, ${columnNames("conrelid", "conkey")} AS columns,
  format('%I.%I', nspname, relname) AS parent, ${columnNames("confrelid", "confkey")} AS referenced
FROM pg_constraint k JOIN pg_class c ON c.oid = confrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE conrelid = ${table} AND contype = 'f' AND conparentid = 0 AND ${isOrdinary}
  AND has_schema_privilege(n.oid, 'USAGE') AND NOT row_security_active(confrelid)
  AND NOT EXISTS (SELECT FROM unnest(confkey) number WHERE NOT has_column_privilege(confrelid, number, 'SELECT'))`;

/** Only with PostgreSQL's own functions, on which nothing is recorded to depend, and with the default collation (100). */
const checks = `
SELECT 'check' AS kind, conname AS name, ${columnNames("conrelid", "conkey")} AS columns,
  pg_get_expr(conbin, conrelid) AS expression
FROM pg_constraint k
WHERE conrelid = ${table} AND contype = 'c' AND 0 < ALL (conkey) AND ${isOrdinary}
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_constraint'::regclass AND objid = k.oid
    AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass))
  AND NOT EXISTS (SELECT FROM pg_attribute
    WHERE attrelid = conrelid AND attnum = ANY (conkey) AND attcollation NOT IN (0, 100))`;

const uniques = `
SELECT 'unique' AS kind, relname AS name, ${columnNames("indrelid", "(indkey::int2[])[0:indnkeyatts - 1]")} AS columns
FROM pg_index JOIN pg_class ON oid = indexrelid
WHERE indrelid = ${table} AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL`;

export async function readConstraints(
  session: Session,
  id: string,
  entry: DatabaseEntry,
): Promise<readonly Constraint[]> {
  const constraints: Constraint[] = [];
  for (const query of [foreignKeys, checks, uniques])
    constraints.push(...(await select<Constraint>(session, `${query} ORDER BY 2`, [id])));

  const parents = constraints.flatMap((one) => (one.kind === "foreign-key" ? { name: one.parent } : []));
  const catalog = await readTablesByName(session, parents);

  // Whether a parent exists would tell a value of its hidden column.
  return constraints.filter((one) => {
    if (one.kind !== "foreign-key") return true;
    const parent = catalog.get(one.parent);
    return parent !== undefined && !listHidden(parent, entry).some((name) => one.referenced.includes(name));
  });
}
