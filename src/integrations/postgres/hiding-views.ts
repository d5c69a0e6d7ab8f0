// Warns of views whose rows or values depend on who asks, such as those of information_schema.

import type { SqlTable } from "../../core/sql/input.ts";
import { formatList } from "../../core/text/format-list.ts";
import { visible } from "../../core/text/visible.ts";
import type { Session } from "./port.ts";

const maxNames = 3;

/**
 * Finds the views that ask for the current role or for its rights. It reads their stored trees, because
 * pg_get_viewdef() would wait for locks. The numbers 9 to 12 are CURRENT_ROLE to SESSION_USER in primnodes.h.
 * The function behind pg_settings leaves rows out by itself. Some views of information_schema do so through others.
 */
const hidingQuery = `SELECT name FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
  JOIN pg_catalog.pg_rewrite ON ev_class = c.oid, pg_catalog.format('%I.%I', nspname, relname) name
WHERE relkind = 'v' AND CASE
  WHEN NOT $1::pg_catalog.jsonb ? name THEN false
  WHEN nspname = 'information_schema' THEN true
  WHEN name = 'pg_catalog.pg_settings' THEN NOT pg_catalog.pg_has_role('pg_read_all_settings', 'USAGE')
  ELSE ev_action::pg_catalog.text ~ 'SQLVALUEFUNCTION :op (9|10|11|12) ' OR EXISTS (
    SELECT FROM pg_catalog.regexp_matches(ev_action::pg_catalog.text, ':funcid ([0-9]+)', 'g') id
      JOIN pg_catalog.pg_proc p ON p.oid = id[1]::pg_catalog.oid
    WHERE proname ~ '^(has_.+_privilege|pg_has_role|row_security_active|(current|session)_user|getpgusername)$')
  END GROUP BY 1 ORDER BY 1`;

/** These leave nothing out for a login that may read every table and sequence. */
const wholeForReader: readonly string[] = [
  "information_schema.tables",
  "information_schema.columns",
  "information_schema.key_column_usage",
  "information_schema.sequences",
  "pg_catalog.pg_sequences",
  "pg_catalog.pg_stats",
];

const readsAllQuery = `SELECT NOT EXISTS (
  SELECT FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND nspname !~ '^(pg_|information_schema$)'
    AND (NOT pg_catalog.has_table_privilege(c.oid, 'SELECT') OR ($1 AND pg_catalog.row_security_active(c.oid))))`;

/** `tables` has the views behind other views too. */
export async function warnOfHidingViews(
  session: Session,
  database: string,
  tables: readonly SqlTable[],
): Promise<readonly string[]> {
  const views = await findHidingViews(session, tables);
  if (views.length === 0) return [];

  const names = visible(formatList(views, maxNames));
  const warning = `Warning: ${names} may have hidden rows or values from this login.`;
  if (!views.some((name) => name.startsWith("information_schema."))) return [warning];

  return [`${warning} For a table's keys and triggers: \`/ops sql ${database} -- \\d TABLE\`. For its grants: \\dp.`];
}

async function findHidingViews(session: Session, tables: readonly SqlTable[]): Promise<readonly string[]> {
  const searched = tables.filter(({ operation }) => ["select", "update", "delete"].includes(operation));
  if (searched.length === 0) return [];

  const { rows } = await session.query(hidingQuery, { values: [JSON.stringify(searched.map(({ name }) => name))] });
  const views = rows.flat().map(String);
  if (!views.some((name) => wholeForReader.includes(name))) return views;

  // Of these views, only pg_stats heeds row security.
  const readsAll = await session.query(readsAllQuery, { values: [String(views.includes("pg_catalog.pg_stats"))] });
  return readsAll.rows[0]?.[0] === "t" ? views.filter((name) => !wholeForReader.includes(name)) : views;
}
