// Reads what an undo must know of tables. It needs `search_path = pg_catalog`, and locks no user's table.

import { sqlFindingsOf } from "../../../core/records/sql.ts";
import type { SqlInput } from "../../../core/sql/input.ts";
import type { SavedColumn, TableShape } from "../../../core/sql/saved-rows.ts";
import type { SqlName } from "../../../core/sql/statements.ts";
import { select, type Trigger } from "../inspect/catalog.ts";
import { list } from "../inspect/queries.ts";
import type { Session } from "../port.ts";

export type Operation = "insert" | "update" | "delete";

/** Rights and row security are those of the session's login. */
export interface Table {
  readonly id: string;
  readonly name: string;
  /** Itself and its partitions. */
  readonly members: readonly SqlName[];
  /** It is no view, and has no foreign partition, inheritance or rule. */
  readonly isPlain: boolean;
  readonly hasRowSecurity: boolean;
  /** Each policy has one condition for reads and writes. Otherwise RETURNING could change what a statement does. */
  readonly hasUniformPolicies: boolean;
  readonly canDelete: boolean;
  readonly columns: readonly Column[];
  readonly key: readonly string[] | null;
  /** The foreign keys that point to it. */
  readonly references: readonly Reference[];
  readonly triggers: readonly TableTrigger[];
  /** Its constraints that are NOT VALID, so that older rows may break them. */
  readonly unvalidated: readonly Unvalidated[];
}

interface Unvalidated {
  readonly name: string;
  readonly isForeignKey: boolean;
  readonly columns: readonly string[];
}

interface Column extends SavedColumn {
  readonly isAlwaysIdentity: boolean;
  readonly canSelect: boolean;
  readonly canInsert: boolean;
  readonly canUpdate: boolean;
}

export interface Reference {
  readonly table: string;
  /** `c` cascade, `n` set null, `d` set default. */
  readonly onDelete: string;
  readonly onUpdate: string;
  /** Both are in the order of the foreign key. */
  readonly columns: readonly string[];
  readonly referenced: readonly string[];
}

export interface TableTrigger extends Pick<Trigger, "name" | "type" | "language" | "source" | "arguments"> {
  readonly mayWrite: boolean;
}

const root = (id: string): string => `coalesce(pg_partition_root(${id})::oid, ${id})`;

export const columnNames = (table: string, numbers: string): string => `ARRAY(SELECT attname
  FROM unnest(${numbers}) WITH ORDINALITY AS listed (number, place)
  JOIN pg_attribute ON attrelid = ${table} AND attnum = number ORDER BY place)`;

/** Of the function `p`. It only foresees: the count of rows before the commit decides. */
const mayWrite = String.raw`(p.provolatile = 'v' AND (p.prosrc = ''
  OR p.prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('sql', 'plpgsql'))
  OR p.prosrc ~* '(?<!'')\m(insert|update|delete|merge|truncate|execute|call)\M'
  OR EXISTS (SELECT FROM pg_proc called WHERE called.oid >= 16384 AND called.oid <> p.oid
    AND called.provolatile = 'v' AND strpos(lower(p.prosrc), lower(called.proname)) > 0)))`;

const columns = `
SELECT attname AS name, attnum AS number, format_type(atttypid, atttypmod) AS type, attgenerated <> '' AS "isGenerated",
  atttypid::int8 AS "typeOid", attidentity = 'a' AS "isAlwaysIdentity",
  has_column_privilege(c.oid, attnum, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS "canSelect",
  has_column_privilege(c.oid, attnum, 'INSERT') AS "canInsert", has_column_privilege(c.oid, attnum, 'UPDATE') AS "canUpdate"
FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

/** The primary key, or else a unique index that tells all rows apart at all times. */
const key = `
SELECT ${columnNames("c.oid", "numbers")} FROM pg_index, LATERAL (SELECT (indkey::int2[])[0:indnkeyatts - 1]) k (numbers)
WHERE indrelid = c.oid AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL
  AND NOT EXISTS (SELECT FROM pg_attribute
    WHERE attrelid = c.oid AND attnum = ANY (numbers) AND (NOT attnotnull OR attgenerated <> ''))
ORDER BY indisprimary DESC, numbers LIMIT 1`;

const references = `
SELECT ${root("conrelid")} AS "table", confdeltype AS "onDelete", confupdtype AS "onUpdate",
  ${columnNames("conrelid", "conkey")} AS columns, ${columnNames("confrelid", "confkey")} AS referenced
FROM pg_constraint WHERE confrelid = ANY (family) AND contype = 'f' AND conparentid = 0 ORDER BY oid`;

const triggers = `
SELECT DISTINCT tgname AS name, tgtype AS type, lanname AS language, prosrc AS source,
  encode(tgargs, 'escape') AS arguments, ${mayWrite} AS "mayWrite"
FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid JOIN pg_language l ON l.oid = prolang
WHERE tgrelid = ANY (family) AND tgenabled <> 'D' AND (NOT tgisinternal OR tgfoid >= 16384) ORDER BY 1`;

const unvalidated = `
SELECT DISTINCT conname AS name, contype = 'f' AS "isForeignKey", ${columnNames("conrelid", "conkey")} AS columns
FROM pg_constraint WHERE conrelid = ANY (family) AND NOT convalidated ORDER BY 1`;

const members = `
SELECT nspname AS schema, relname AS name FROM pg_class m JOIN pg_namespace s ON s.oid = m.relnamespace
WHERE m.oid = ANY (family)`;

const tablesQuery = (condition: string): string => `
SELECT c.oid AS id, format('%I.%I', nspname, relname) AS name, ${list(members)} AS members,
  NOT EXISTS (SELECT FROM pg_class WHERE oid = ANY (family) AND relkind NOT IN ('r', 'p'))
    AND NOT EXISTS (SELECT FROM pg_rewrite WHERE ev_class = ANY (family))
    AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = c.oid)
    AND (relkind = 'p' OR cardinality(family) = 1) AS "isPlain",
  row_security_active(c.oid) AS "hasRowSecurity", has_table_privilege(c.oid, 'DELETE') AS "canDelete",
  NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = c.oid AND (polcmd <> '*' OR polqual IS NULL
    OR regexp_replace(polqual::text, ':location -?[0-9]+', '', 'g')
      <> regexp_replace(polwithcheck::text, ':location -?[0-9]+', '', 'g'))) AS "hasUniformPolicies",
  ${list(columns)} AS columns, (${key}) AS key, ${list(references)} AS "references", ${list(triggers)} AS triggers,
  ${list(unvalidated)} AS unvalidated
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, LATERAL (
  WITH RECURSIVE members (id) AS (SELECT c.oid UNION SELECT inhrelid FROM pg_inherits JOIN members ON inhparent = id)
  SELECT array_agg(id) AS family FROM members) f
WHERE ${condition}`;

/** A partition stands for its whole table. */
export async function readTable(session: Session, id: string): Promise<Table | undefined> {
  return (await select<Table>(session, tablesQuery(`c.oid = ${root("($1::oid[])[1]")}`), [id]))[0];
}

export async function readTablesByName(
  session: Session,
  shapes: readonly Pick<TableShape, "name">[],
): Promise<ReadonlyMap<string, Table>> {
  const names = shapes.map(({ name }) => name);
  const condition = `relname = ANY (ARRAY(SELECT (parse_ident(one))[2]::name FROM unnest($1::text[]) one))
    AND format('%I.%I', nspname, relname) = ANY ($1::text[])`;
  return new Map((await select<Table>(session, tablesQuery(condition), names)).map((table) => [table.name, table]));
}

/** Returns a line of a plan's hidden code that may change rows. One that names no function does. */
export async function findWritingCode(session: Session, sql: SqlInput): Promise<string | undefined> {
  const { hiddenCode = [] } = sql;
  if (hiddenCode.length === 0) return undefined;
  const names = new Map(sqlFindingsOf(sql).hiddenFunctions.map(({ line, name }) => [line, name]));
  const query = `SELECT name FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace,
    format('%I.%I', nspname, proname) name WHERE name = ANY ($1::text[]) GROUP BY name HAVING NOT bool_or(${mayWrite})`;
  const harmless = await select<{ name: string }>(session, query, [...names.values()]);
  return hiddenCode.find((line) => !harmless.some(({ name }) => name === names.get(line)));
}

export const listSavedColumns = (table: Table): readonly SavedColumn[] =>
  table.columns
    .filter(({ canSelect }) => canSelect)
    .map(({ name, number, type, typeOid, isGenerated }) => ({ name, number, type, typeOid, isGenerated }));

/** Returns a sentence about the first table that is gone, or has other columns or another key. */
export async function findAltered(session: Session, shapes: readonly TableShape[]): Promise<string | null> {
  const tables = await readTablesByName(session, shapes);
  const altered = shapes.find((shape) => {
    const now = tables.get(shape.name);
    const columns = shape.columns.map(({ formerName: _, ...column }) => column);
    return !now?.isPlain || JSON.stringify([listSavedColumns(now), now.key]) !== JSON.stringify([columns, shape.key]);
  });
  return altered === undefined ? null : `The columns or the key of ${altered.name} have changed since the write began.`;
}
