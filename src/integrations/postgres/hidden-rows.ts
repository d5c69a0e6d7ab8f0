// Warns where the server leaves rows out without saying so: under row security, and in views that heed the login.

import { sqlFindingsOf } from "../../core/records/sql.ts";
import type { SqlInput, SqlTable } from "../../core/sql/input.ts";
import { formatList } from "../../core/text/format-list.ts";
import { visible } from "../../core/text/visible.ts";
import { warnOfHidingViews } from "./hiding-views.ts";
import type { Session } from "./port.ts";

interface Reach extends Pick<SqlInput, "tables" | "effects" | "findings"> {
  /** What DO blocks may read as the login. The plan does not have it. */
  readonly blockReads?: readonly SqlTable[];
}

const maxNames = 5;

/** It does not hold for a table's owner, or for a login with BYPASSRLS. */
const securedQuery = `SELECT name FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace,
  pg_catalog.format('%I.%I', nspname, relname) name
WHERE relrowsecurity AND $1::pg_catalog.jsonb ? name AND pg_catalog.row_security_active(c.oid) ORDER BY 1`;

const lockedQuery = `SELECT pg_catalog.format('%I.%I', nspname, relname)
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
WHERE relrowsecurity AND pg_catalog.row_security_active(c.oid)
  AND c.oid IN (SELECT relation FROM pg_catalog.pg_locks WHERE pid = pg_catalog.pg_backend_pid())`;

const sessionViews = /\.pg_stat_(?:activity|statements|replication|wal_receiver|ssl|gssapi|progress_\w+)$/;

/** Those that the plan names, or that its blocks may read. */
export async function findFilteredTables(session: Session, reach: Reach): Promise<readonly string[]> {
  const { tables, blockReads = [] } = reach;
  const all = sqlFindingsOf(reach).hasRowSecurity ? [...tables, ...blockReads] : blockReads;
  const searched = all.filter(({ operation }) => ["select", "update", "delete"].includes(operation));
  if (searched.length === 0) return [];

  const { rows } = await session.query(securedQuery, { values: [JSON.stringify(searched.map(({ name }) => name))] });
  return rows.flat().map(String);
}

/** Call it after a statement. Its transaction keeps a lock on each table that it has read, also in a routine. */
export async function findFilteredByLocks(session: Session): Promise<readonly string[]> {
  return (await session.query(lockedQuery)).rows.flat().map(String);
}

export function warnOfRowSecurity(filtered: readonly string[]): readonly string[] {
  const names = visible(formatList([...new Set(filtered)].toSorted(), maxNames));
  return filtered.length === 0 ? [] : [`Warning: row security on ${names} may have hidden rows from this login.`];
}

/** Returns sentences for the card, about views. */
export async function warnOfHiddenRows(session: Session, database: string, reach: Reach): Promise<readonly string[]> {
  const tables = [...reach.tables, ...(reach.blockReads ?? [])];
  return [
    ...(await warnOfSessions(session, database, tables)),
    ...(await warnOfHidingViews(session, database, tables)),
  ];
}

async function warnOfSessions(
  session: Session,
  database: string,
  tables: readonly SqlTable[],
): Promise<readonly string[]> {
  if (!tables.some(({ name }) => sessionViews.test(name))) return [];
  const { rows } = await session.query("SELECT pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')");
  if (rows[0]?.[0] === "t") return [];
  const offer = `To see them: \`/ops db slow ${database}\``;
  return [`Warning: this login can't see what other logins' sessions do, so rows or values may be missing. ${offer}.`];
}
