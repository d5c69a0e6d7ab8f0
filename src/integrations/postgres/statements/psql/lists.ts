// The queries behind psql's lists, such as `\dt` and `\df`.

import { isListed, isMatch, isNamed, type Wanted } from "./pattern.ts";

export const relations = "pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace";
export const isRelation = (wanted: Wanted): string =>
  isMatch(wanted, "relname", "pg_catalog.pg_table_is_visible(c.oid)");

const owner = (column: string): string => `pg_catalog.pg_get_userbyid(${column}) AS "Owner"`;
const description = (id: string, catalog: string): string =>
  `pg_catalog.obj_description(${id}, '${catalog}') AS "Description"`;
export const ifVerbose = ({ isVerbose }: Wanted, columns: string): string => (isVerbose ? `, ${columns}` : "");

const relationKinds: Readonly<Record<string, string>> = {
  t: "'r', 'p'",
  i: "'i', 'I'",
  v: "'v'",
  m: "'m'",
  s: "'S'",
  E: "'f'",
};

const relationColumns = `nspname AS "Schema", relname AS "Name", CASE relkind WHEN 'r' THEN 'table'
  WHEN 'p' THEN 'partitioned table' WHEN 'i' THEN 'index' WHEN 'I' THEN 'partitioned index' WHEN 'v' THEN 'view'
  WHEN 'm' THEN 'materialized view' WHEN 'S' THEN 'sequence' WHEN 'f' THEN 'foreign table' END AS "Type"`;

/** `letters` are those after `\d`. */
export function listRelations(letters: string, wanted: Wanted): string {
  const table = `, (SELECT indrelid::pg_catalog.regclass FROM pg_catalog.pg_index WHERE indexrelid = c.oid) AS "Table"`;
  const more = `pg_catalog.pg_size_pretty(pg_catalog.pg_table_size(c.oid)) AS "Size", ${description("c.oid", "pg_class")}`;
  const kinds = [...letters].map((letter) => relationKinds[letter]).join(", ");
  return `SELECT ${relationColumns}, ${owner("relowner")}${letters.includes("i") ? table : ""}${ifVerbose(wanted, more)}
    FROM ${relations} WHERE relkind IN (${kinds}) AND ${isRelation(wanted)} ORDER BY 1, 2`;
}

type List = (wanted: Wanted) => string;

const privileges: List = (wanted) => `SELECT ${relationColumns}, relacl AS "Access privileges",
    ARRAY(SELECT pg_catalog.concat(attname, ': ', attacl) FROM pg_catalog.pg_attribute
      WHERE attrelid = c.oid AND attacl IS NOT NULL AND NOT attisdropped ORDER BY attnum) AS "Column privileges",
    ARRAY(SELECT polname FROM pg_catalog.pg_policy WHERE polrelid = c.oid ORDER BY 1) AS "Policies"
  FROM ${relations} WHERE relkind IN ('r', 'p', 'v', 'm', 'S', 'f') AND ${isRelation(wanted)} ORDER BY 1, 2`;

const functions: List = (wanted) => `SELECT nspname AS "Schema", proname AS "Name",
    pg_catalog.pg_get_function_result(p.oid) AS "Result data type", pg_catalog.pg_get_function_arguments(p.oid) AS "Argument data types",
    CASE prokind WHEN 'a' THEN 'agg' WHEN 'w' THEN 'window' WHEN 'p' THEN 'proc' ELSE 'func' END AS "Type"
    ${ifVerbose(wanted, `${owner("proowner")}, prosecdef AS "Security definer", coalesce(pg_catalog.pg_get_function_sqlbody(p.oid), prosrc) AS "Source code"`)}
  FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace
  WHERE ${isMatch(wanted, "proname", "pg_catalog.pg_function_is_visible(p.oid)")} ORDER BY 1, 2, 4`;

const elements = `ARRAY(SELECT enumlabel FROM pg_catalog.pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) AS "Elements"`;

const types: List = (
  wanted,
) => `SELECT nspname AS "Schema", typname AS "Name"${ifVerbose(wanted, elements)}, ${description("t.oid", "pg_type")}
  FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = typnamespace
    LEFT JOIN pg_catalog.pg_class c ON c.oid = typrelid
  WHERE coalesce(relkind, 'c') = 'c' AND typarray <> 0 AND ${isMatch(wanted, "typname", "pg_catalog.pg_type_is_visible(t.oid)")} ORDER BY 1, 2`;

const schemas: List = (
  wanted,
) => `SELECT nspname AS "Name", ${owner("nspowner")}${ifVerbose(wanted, 'nspacl AS "Access privileges"')}
  FROM pg_catalog.pg_namespace WHERE ${isNamed(wanted, "nspname")} AND ${isListed(wanted, "nspname")} ORDER BY 1`;

const roles: List = (
  wanted,
) => `SELECT rolname AS "Role name", pg_catalog.concat_ws(', ', CASE WHEN rolsuper THEN 'Superuser' END,
      CASE WHEN NOT rolinherit THEN 'No inheritance' END, CASE WHEN rolcreaterole THEN 'Create role' END,
      CASE WHEN rolcreatedb THEN 'Create DB' END, CASE WHEN NOT rolcanlogin THEN 'Cannot login' END,
      CASE WHEN rolreplication THEN 'Replication' END, CASE WHEN rolbypassrls THEN 'Bypass RLS' END,
      nullif(rolconnlimit, -1) || ' connections', 'Valid until ' || rolvaliduntil) AS "Attributes",
    ARRAY(SELECT DISTINCT pg_catalog.pg_get_userbyid(roleid) FROM pg_catalog.pg_auth_members WHERE member = r.oid ORDER BY 1) AS "Member of"
  FROM pg_catalog.pg_roles r WHERE ${isNamed(wanted, "rolname")} AND ${isListed(wanted, "rolname")} ORDER BY 1`;

const extensions: List = (wanted) => `SELECT extname AS "Name", extversion AS "Version",
    extnamespace::pg_catalog.regnamespace AS "Schema", ${description("oid", "pg_extension")}
  FROM pg_catalog.pg_extension WHERE ${isNamed(wanted, "extname")} ORDER BY 1`;

const databaseSize = `CASE WHEN pg_catalog.has_database_privilege(oid, 'CONNECT')
  THEN pg_catalog.pg_size_pretty(pg_catalog.pg_database_size(oid)) END AS "Size"`;

const databases: List = (wanted) => `SELECT datname AS "Name", ${owner("datdba")},
    pg_catalog.pg_encoding_to_char(encoding) AS "Encoding", datcollate AS "Collate"${ifVerbose(wanted, databaseSize)}
  FROM pg_catalog.pg_database WHERE ${isNamed(wanted, "datname")} ORDER BY 1`;

export const listsInSchemas: Readonly<Record<string, List>> = {
  df: functions,
  dT: types,
  dp: privileges,
  z: privileges,
};
export const otherLists: Readonly<Record<string, List>> = {
  dn: schemas,
  du: roles,
  dg: roles,
  dx: extensions,
  l: databases,
  list: databases,
};
