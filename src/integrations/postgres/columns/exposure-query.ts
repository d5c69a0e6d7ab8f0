// The SQL that says, for the check of a statement, where hidden columns are and which grants show one.

import { withHiddenColumns } from "./queries.ts";

const followed = `SELECT attrelid, attname, attnum FROM json_to_recordset(($2::text[])[1]::json) AS f (id oid, number int2)
  JOIN pg_attribute ON (attrelid, attnum) = (f.id, f.number) WHERE NOT attisdropped`;

const fullName = (id: string): string =>
  `(SELECT format('%I.%I', nspname, relname) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ${id})`;

const isReadable = "EXISTS (SELECT FROM logins l WHERE has_column_privilege(l.oid, a.attrelid, a.attnum, 'SELECT'))";

/** The stored query also has the outputs of its subqueries, so all outputs at the column's position must pass. */
const isPlainViewColumn = String.raw`(SELECT coalesce(bool_and(origin[1] <> '0'
    AND origin[1]::oid NOT IN (SELECT id FROM views) AND origin[2]::int > 0
    AND (origin[1]::oid, origin[2]::int2) NOT IN (SELECT id, attnum FROM hidden)), false)
  FROM pg_rewrite, regexp_matches(ev_action::text,
    ':resno ' || a.attnum || ' :resname (?:[^ \\]|\\.)+ :ressortgroupref \d+ :resorigtbl (\d+) :resorigcol (-?\d+)', 'g') origin
  WHERE ev_class = a.attrelid AND ev_type = '1')`;

/** One row for each login and each column that it should not read. */
const exposures = `
  SELECT 'table' AS kind, id, attnum, l.oid AS login, '' AS version FROM hidden, logins l
  WHERE has_column_privilege(l.oid, id, attnum, 'SELECT')
  UNION SELECT CASE WHEN is_whole THEN 'view' ELSE 'view-column' END, id, a.attnum, l.oid,
    CASE WHEN is_whole THEN '' ELSE (SELECT md5(ev_action::text) FROM pg_rewrite WHERE ev_class = id AND ev_type = '1') END
  FROM views v JOIN pg_attribute a ON attrelid = id AND attnum > 0, logins l,
    LATERAL (SELECT has_table_privilege(l.oid, id, 'SELECT') OR a.attname = v.attname AS is_whole) whole
  WHERE CASE WHEN NOT is_checked AND has_column_privilege(l.oid, id, a.attnum, 'SELECT')
    THEN is_whole OR NOT ${isPlainViewColumn} END`;

/** Grants still hide it, though a rename or a detach has taken it off the list. */
const former = `SELECT attrelid AS id, attnum AS number
  FROM pg_class c JOIN pg_attribute a ON attrelid = c.oid
  WHERE c.oid IN (SELECT objid FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
      WHERE datname = current_database() AND classid = 'pg_class'::regclass AND objsubid > 0 AND refobjid IN (SELECT oid FROM logins))
    AND attnum > 0 AND NOT attisdropped
    AND (attrelid, attnum) NOT IN (SELECT id, attnum FROM hidden) AND NOT ${isReadable}
    AND EXISTS (SELECT FROM json_to_recordset(($1::text[])[1]::json) AS w (schema name, "table" name, "column" name)
      WHERE w.column = attname OR (w.table = relname
        AND concat_ws('.', w.schema, w.table, w.column) IN (SELECT label FROM listed WHERE id IS NULL)))`;

const generated = `SELECT id, a.attnum AS number, a.attname AS name, ${isReadable} AS "isReadable"
  FROM (TABLE with_computed EXCEPT TABLE hidden) c JOIN pg_attribute a ON (attrelid, a.attnum) = (id, c.attnum)`;

/** Those of the triggers, constraints, indexes and policies of such relations, and of triggers with their owner's rights. */
const functions = `SELECT proname FROM pg_proc WHERE oid IN (
  SELECT code.refobjid FROM pg_depend part JOIN pg_depend code USING (classid, objid)
  WHERE part.refclassid = 'pg_class'::regclass AND part.refobjid IN (SELECT id FROM holders)
    AND code.refclassid = 'pg_proc'::regclass)
  UNION SELECT proname FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid WHERE NOT tgisinternal AND prosecdef`;

const asList = (query: string): string => `(SELECT coalesce(json_agg(item), '[]') FROM (${query}) item)`;

/** Its parameters: the list, further columns by number, and the logins. It needs `search_path = pg_catalog`. */
export const exposureQuery = `${withHiddenColumns("($1::text[])[1]::json", { more: followed, viewsOf: "hidden" })},
logins AS MATERIALIZED (SELECT oid, rolname FROM pg_roles WHERE rolname = current_user OR rolname = ANY ($3::name[])),
holders AS (SELECT id FROM hidden UNION SELECT id FROM views)
SELECT ${asList(`SELECT id, attnum AS number, attname AS name, ${fullName("id")} AS relation FROM hidden`)} AS columns,
  ARRAY(SELECT DISTINCT ${fullName("id")} FROM views) AS views,
  ARRAY(SELECT DISTINCT a.attname FROM views JOIN pg_class c ON c.oid = id AND relkind = 'm'
    JOIN pg_attribute a ON attrelid = id AND attnum > 0) AS "materializedColumns",
  ARRAY(SELECT DISTINCT relname FROM pg_class WHERE oid IN (
    SELECT id FROM holders UNION SELECT indexrelid FROM pg_index JOIN holders ON id = indrelid)) AS names,
  ARRAY(${functions}) AS functions, ${asList(former)} AS former, ${asList(generated)} AS generated,
  ${asList(`SELECT kind, ${fullName("e.id")} AS relation, quote_ident(rolname) AS login, rolname = current_user AS "isOwn",
    array_agg(concat_ws(' ', kind, e.id, e.attnum, login, version)) AS keys,
    bool_or(has_column_privilege('public', e.id, e.attnum, 'SELECT')) AS "isPublic",
    (SELECT relkind <> 'v' FROM pg_class WHERE oid = e.id) AS "hasStatistics",
    bool_or(EXISTS (SELECT FROM pg_index WHERE indrelid = e.id AND indisunique AND e.attnum = ANY (indkey))) AS "isInKey",
    ARRAY(SELECT quote_ident(attname) FROM pg_attribute a WHERE attrelid = e.id AND NOT attisdropped
      AND (attrelid, a.attnum) NOT IN (SELECT id, attnum FROM with_computed) AND has_column_privilege(login, attrelid, a.attnum, 'SELECT')
      AND (kind = 'table' OR (attname NOT IN (SELECT attname FROM hidden) AND ${isPlainViewColumn}))
      ORDER BY a.attnum < 0, a.attnum) AS harmless
    FROM (${exposures}) e JOIN logins l ON l.oid = login GROUP BY kind, e.id, login, rolname ORDER BY 2, 3`)} AS exposures`;
