// The SQL that finds where hidden columns are stored and shown. It needs `search_path = pg_catalog`.

import { computedNames } from "./computed.ts";

/** They show a column's most common values to whoever may read the column. */
export const statisticsViews: readonly string[] = [
  "pg_catalog.pg_stats",
  "pg_catalog.pg_stats_ext",
  "pg_catalog.pg_stats_ext_exprs",
];

interface Options {
  /** A query for further rows of `hidden`. */
  readonly more?: string;
  readonly viewsOf?: "hidden" | "with_computed";
}

/**
 * `list` is SQL for the JSON of `HiddenColumn[]`. `hidden` has them in their tables, and in those tables' partitions,
 * children and parents. `views` has the views that use one, or a whole row; `is_checked` if the reader's own rights count.
 * A view over statistics is among them. `with_computed` also has the columns that are computed from those, in any number of steps.
 */
export const withHiddenColumns = (
  list: string,
  { more, viewsOf = "with_computed" }: Options = {},
): string => `WITH RECURSIVE listed AS (
  SELECT concat_ws('.', l.schema, l.table, l.column) AS label, attrelid AS id, attname, attnum
  FROM json_to_recordset(${list}) AS l (schema name, "table" name, "column" name)
  LEFT JOIN (pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_attribute ON attrelid = c.oid)
    ON (nspname, relname, attname) = (coalesce(l.schema, nspname), l.table, l.column)
    AND relkind IN ('r', 'p', 'v', 'm', 'f') AND relpersistence <> 't'
), hidden AS (
  SELECT id, attname, attnum FROM listed WHERE id IS NOT NULL${more === undefined ? "" : ` UNION ${more}`}
  UNION SELECT attrelid, a.attname, a.attnum FROM hidden h
  JOIN (SELECT inhparent, inhrelid FROM pg_inherits UNION ALL SELECT inhrelid, inhparent FROM pg_inherits)
    AS family (id, other) USING (id)
  JOIN pg_attribute a ON (attrelid, a.attname) = (other, h.attname)
), with_computed AS (
  TABLE hidden UNION SELECT a.attrelid, a.attname, a.attnum FROM with_computed h, LATERAL (
    SELECT inhrelid, h.attname FROM pg_inherits WHERE inhparent = h.id
    UNION ALL SELECT inhparent, h.attname FROM pg_inherits WHERE inhrelid = h.id
    UNION ALL SELECT h.id, name FROM (
${computedNames.replaceAll(/^/gm, "      ")}) computed (name)
  ) next (id, name) JOIN pg_attribute a ON (a.attrelid, a.attname) = (next.id, next.name)
), uses AS NOT MATERIALIZED (
  SELECT ev_class, ev_action, refobjid, refobjsubid, relkind, reloptions
  FROM pg_depend JOIN pg_rewrite r ON r.oid = objid JOIN pg_class v ON v.oid = ev_class
  WHERE (classid, refclassid) = ('pg_rewrite'::regclass, 'pg_class'::regclass) AND ev_type = '1' AND refobjid <> ev_class
), views AS (
  SELECT ev_class AS id, attname, EXISTS (SELECT FROM pg_options_to_table(reloptions)
    WHERE CASE option_name WHEN 'security_invoker' THEN option_value::boolean END) AS is_checked
  FROM ${viewsOf} JOIN uses ON refobjid = id WHERE refobjsubid = attnum OR ev_action::text LIKE '%:varattno 0 %'
  UNION SELECT to_regclass(name)::oid, '', true FROM unnest('{${statisticsViews.join()}}'::text[]) name
  UNION SELECT ev_class, attname, is_checked AND relkind = 'v' FROM views JOIN uses ON refobjid = id
)`;

export interface ColumnLeak {
  /**
   * `column`, `view`: the login can read it now. `view-columns`: somebody granted it chosen columns of such a view.
   * `role`: it can become a role that can. `generated`: it can read a column that is computed from one.
   * `ungranted`: it can't read a column that is not listed.
   */
  readonly kind: "missing" | "column" | "view" | "view-columns" | "role" | "generated" | "ungranted";
  readonly relation: string;
  readonly column: string;
  /** Those besides the login that have the right. */
  readonly roles: readonly string[];
}

const otherReaders = `CASE WHEN has_column_privilege('public', id, attnum, 'SELECT') THEN ARRAY['PUBLIC']
  ELSE ARRAY(SELECT rolname::text FROM mine WHERE has_column_privilege(oid, id, attnum, 'SELECT') ORDER BY 1) END`;

/** One `ColumnLeak` a row. */
export const leaksQuery = `${withHiddenColumns("($1::text[])[1]::json")},
mine AS MATERIALIZED (SELECT * FROM pg_roles WHERE rolname <> current_user AND pg_has_role(session_user, oid, 'MEMBER')),
readers AS (SELECT *, has_column_privilege(id, attnum, 'SELECT') AS can_read, ${otherReaders} AS roles FROM hidden),
others AS (SELECT attrelid AS id, attname, has_column_privilege(attrelid, attnum, 'SELECT') AS can_read
  FROM pg_attribute WHERE attrelid IN (SELECT id FROM hidden) AND attnum > 0 AND NOT attisdropped
    AND (attrelid, attnum) NOT IN (SELECT id, attnum FROM with_computed))
SELECT 'missing' AS kind, '' AS relation, label AS "column", '{}'::text[] AS roles FROM listed WHERE id IS NULL
UNION SELECT CASE WHEN can_read THEN 'column' ELSE 'role' END, id::regclass::text, quote_ident(attname), roles
  FROM readers WHERE can_read OR roles <> '{}'
UNION SELECT CASE WHEN has_table_privilege(id, 'SELECT') OR EXISTS (SELECT FROM pg_attribute a
      WHERE (attrelid, a.attname) = (id, v.attname) AND has_column_privilege(id, attnum, 'SELECT'))
    THEN 'view' ELSE 'view-columns' END, id::regclass::text, '', '{}'
  FROM views v WHERE NOT is_checked AND has_any_column_privilege(id, 'SELECT')
UNION SELECT 'generated', id::regclass::text, quote_ident(attname), '{}'
  FROM (TABLE with_computed EXCEPT TABLE hidden) computed WHERE has_column_privilege(id, attnum, 'SELECT')
UNION SELECT 'ungranted', id::regclass::text, quote_ident(attname), '{}'
  FROM others WHERE NOT can_read AND has_any_column_privilege(id, 'SELECT')
ORDER BY 1, 2, 3`;
