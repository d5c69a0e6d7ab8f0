// Writes the SQL for a database's `owner` and `hiddenColumns`. `init` does not connect, so the SQL asks the catalog.

import type { DatabaseEntry } from "../../core/config/databases.ts";
import { listHiddenColumns } from "../../core/sql/hidden-columns.ts";
import { withHiddenColumns } from "../../integrations/postgres/columns/queries.ts";

export type Grants = Pick<DatabaseEntry, "owner" | "allowAsOwner" | "hiddenColumns">;

/** No name can end the string, or the block around it. */
function literal(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return /[\\$]/.test(text) ? `E${quoted.replaceAll("\\", "\\\\").replaceAll("$", "\\x24")}` : quoted;
}

/** Returns sections for one transaction. They can be run again. */
export function grantsSql(entry: Grants & Pick<DatabaseEntry, "logins">): readonly string[] {
  const { read, write } = entry.logins;
  const users = [read, write].flatMap((login) => login?.user ?? []);
  const columns = listHiddenColumns(entry);
  return [
    ...(entry.owner === undefined || write === undefined ? [] : [ownerSql(entry.owner, write.user)]),
    ...(columns.length === 0 || users.length === 0 ? [] : [columnsSql(JSON.stringify(columns), users)]),
  ];
}

function ownerSql(owner: string, user: string): string {
  return `-- The writing login may become the owner, for DDL. It does not inherit the owner's rights.
-- Before PostgreSQL 16, it then inherits from no role at all.
DO $$ DECLARE
  owner name := ${literal(owner)};
  login name := ${literal(user)};
BEGIN
  IF current_setting('server_version_num')::int >= 160000 THEN
    EXECUTE format('GRANT %I TO %I WITH INHERIT FALSE, SET TRUE', owner, login);
  ELSE
    EXECUTE format('ALTER ROLE %2$I NOINHERIT; GRANT %1$I TO %2$I', owner, login);
  END IF;
END $$;`;
}

function columnsSql(list: string, users: readonly string[]): string {
  return `-- Revoking a column does nothing under a grant on its table. So this revokes the table, and grants the other
-- columns that the login could read, except those computed from a hidden one. It also revokes the views that use either.
SET LOCAL search_path = pg_catalog;
SET LOCAL jit = off;
DO $$ DECLARE
  hidden_columns json := ${literal(list)};
  logins name[] := ARRAY[${users.map(literal).join(", ")}];
  item record;
  permitted text;
BEGIN
  FOR item IN
${withHiddenColumns("hidden_columns").replaceAll(/^/gm, "    ")}
    SELECT login, label, id::regclass AS relation, ARRAY(SELECT attname FROM with_computed WHERE id = t.id) AS names
    FROM unnest(logins) login, LATERAL (
      SELECT id, label FROM listed WHERE id IS NULL UNION SELECT id, NULL FROM with_computed
      UNION SELECT id, NULL FROM views WHERE NOT is_checked AND has_table_privilege(login, id, 'SELECT')) t
  LOOP
    IF item.relation IS NULL THEN RAISE 'There is no column %', item.label; END IF;
    SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) INTO permitted FROM pg_attribute
    WHERE attrelid = item.relation AND item.names <> '{}' AND attname <> ALL (item.names)
      AND has_column_privilege(item.login, attrelid, attnum, 'SELECT');
    EXECUTE format('REVOKE SELECT ON %s FROM %I', item.relation, item.login);
    IF permitted IS NOT NULL THEN
      EXECUTE format('GRANT SELECT (%s) ON %s TO %I', permitted, item.relation, item.login);
    END IF;
    IF has_table_privilege(item.login, item.relation, 'SELECT') THEN
      RAISE WARNING '% can still read all of %. Run countersign doctor.', item.login, item.relation;
    ELSE
      RAISE NOTICE 'Granted to % on %: %', item.login, item.relation, coalesce(permitted, 'no column');
    END IF;
  END LOOP;
END $$;`;
}
