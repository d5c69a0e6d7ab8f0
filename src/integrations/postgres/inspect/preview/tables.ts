// Reads a relation with its columns, its neighbours and the rights on it. It locks no user's table.

import type { Session } from "../../port.ts";
import { select } from "../catalog.ts";
import type { ColumnType } from "./type-change.ts";

export interface Column {
  readonly name: string;
  /** Absent if the script adds it. */
  readonly number?: number;
  readonly type: ColumnType | null;
  readonly isNotNull?: boolean;
  /** A check or an index's expression uses it. */
  readonly isChecked?: boolean;
  readonly isIndexed?: boolean;
}

export interface Table {
  readonly id: string;
  readonly schema: string;
  /** With its schema. */
  readonly name: string;
  readonly kind: string;
  readonly isLogged: boolean;
  readonly owner: string;
  /** By the role that runs DDL. */
  readonly isOwned: boolean;
  readonly isSchemaOwned: boolean;
  readonly mayRefresh: boolean;
  /** Those that the login has on the table, or on any column. */
  readonly rights: readonly string[];
  /** Its row security applies to the login. */
  readonly isFiltered: boolean;
  readonly indexOf: string | null;
  readonly defaultPartition: string | null;
  /** The tables that inherit from it, without partitions. */
  readonly heirs: readonly string[];
  readonly keys: readonly Key[];
  /** As the statements so far leave them. */
  columns: readonly Column[];
}

/** A foreign key from or to a table. `columns` are on this table's side. */
interface Key {
  readonly id: string;
  readonly other: string;
  readonly isIncoming: boolean;
  readonly columns: readonly number[];
}

/** A query for the ids of a table and of all below it. `pg_partition_tree` would lock them. */
export const family = (id: string): string => `WITH RECURSIVE family (id) AS (
  SELECT ${id} UNION SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = family.id) SELECT id FROM family`;

/** An expression for a `ColumnType`. */
export const typeJson = (id: string, modifier: string): string => `(SELECT json_build_object(
  'id', t.oid, 'text', format_type(t.oid, ${modifier}), 'isArray', e.oid <> t.oid,
  'name', CASE WHEN e.typtype = 'e' THEN 'enum' WHEN e.typtype = 'd' THEN 'domain' WHEN e.typtype = 'b' THEN e.typname ELSE '' END,
  'sameBytesAs', ARRAY(SELECT casttarget FROM pg_cast WHERE castsource = t.oid AND castmethod = 'b'))
  FROM pg_type t JOIN pg_type e ON e.oid = CASE WHEN t.typlen = -1 AND t.typelem <> 0 THEN t.typelem ELSE t.oid END
  WHERE t.oid = ${id})`;

const columns = `
SELECT attname AS name, attnum AS number, ${typeJson("atttypid", "atttypmod")} AS type, attnotnull AS "isNotNull",
  EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'c' AND attnum = ANY (conkey))
    OR EXISTS (SELECT FROM pg_index JOIN pg_depend ON (classid, objid) = ('pg_class'::regclass, indexrelid)
      WHERE indrelid = c.oid AND refobjsubid = attnum AND (indexprs IS NOT NULL OR indpred IS NOT NULL)) AS "isChecked",
  EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND attnum = ANY (indkey)) AS "isIndexed"
FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

const keys = `
SELECT oid AS id, confrelid::regclass::text AS other, false AS "isIncoming", conkey AS columns
  FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' AND conparentid = 0
UNION ALL SELECT oid, conrelid::regclass::text, true, confkey FROM pg_constraint WHERE confrelid = c.oid AND conparentid = 0`;

/** PostgreSQL 17 added the right MAINTAIN. */
const tablesQuery = (version: number): string => `
SELECT c.oid AS id, nspname AS schema, format('%I.%I', nspname, relname) AS name, relkind AS kind,
  relpersistence = 'p' AS "isLogged", relowner::regrole::text AS owner,
  pg_has_role(ddl.role, relowner, 'USAGE') AS "isOwned", pg_has_role(ddl.role, nspowner, 'USAGE') AS "isSchemaOwned",
  ARRAY(SELECT r FROM unnest('{select,insert,update}'::text[]) r WHERE has_any_column_privilege(c.oid, r)
    UNION SELECT r FROM unnest('{delete,truncate}'::text[]) r WHERE has_table_privilege(c.oid, r)) AS rights,
  row_security_active(c.oid) AS "isFiltered",
  ${version >= 170_000 ? "has_table_privilege(ddl.role, c.oid, 'MAINTAIN')" : "pg_has_role(ddl.role, relowner, 'USAGE')"} AS "mayRefresh",
  (SELECT indrelid::regclass::text FROM pg_index WHERE indexrelid = c.oid) AS "indexOf",
  (SELECT nullif(partdefid, 0)::regclass::text FROM pg_partitioned_table WHERE partrelid = c.oid) AS "defaultPartition",
  ARRAY(SELECT id::regclass::text FROM (${family("c.oid")}) f WHERE relkind = 'r' AND id <> c.oid) AS heirs,
  ARRAY(SELECT to_json(k) FROM (${keys}) k) AS keys, ARRAY(SELECT to_json(a) FROM (${columns}) a) AS columns
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, (SELECT coalesce(($3::name[])[1], current_user) AS role) ddl
WHERE relname = ANY ($1::name[]) AND nspname = ANY ($2::name[])`;

export function readTables(
  session: Session,
  { name, schemas, owner }: { name: string; schemas: readonly string[]; owner: string | undefined },
): Promise<readonly Table[]> {
  return select<Table>(session, tablesQuery(session.version), [name], schemas, owner === undefined ? [] : [owner]);
}

/** Of the tables with the full names `$1`, with their partitions. It takes the lock of a read, for a moment. */
export const sizesQuery = `
SELECT c.oid::regclass::text AS "table",
  (SELECT pg_size_pretty(sum(pg_table_size(id))) FROM (${family("c.oid")}) f) AS size
FROM pg_class c WHERE relkind IN ('r', 'p', 'm') AND c.oid::regclass::text = ANY ($1::text[])`;
