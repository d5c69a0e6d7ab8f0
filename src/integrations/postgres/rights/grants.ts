// Asks a database what a login sees of rows and hidden columns, and how it is a member of the owner.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { findLeaks } from "../columns/leaks.ts";
import type { ColumnLeak } from "../columns/queries.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";

interface Membership {
  readonly canBecome: boolean;
  readonly inherits: boolean;
}

export interface LoginGrants {
  readonly leaks: readonly ColumnLeak[];
  /** The tables whose row security holds for it. */
  readonly secured: readonly string[];
  /** Absent if there is no such role. */
  readonly owner: Membership | undefined;
}

const securedQuery = `SELECT oid::regclass::text AS name FROM pg_class
WHERE relrowsecurity AND row_security_active(oid) AND has_any_column_privilege(oid, 'SELECT, INSERT, UPDATE') ORDER BY 1`;

/** Since PostgreSQL 16, a member may lack the right to SET ROLE. */
const ownerQuery = (version: number): string => `
SELECT pg_has_role(session_user, oid, '${version >= 160_000 ? "SET" : "MEMBER"}') AS "canBecome", pg_has_role(oid, 'USAGE') AS inherits
FROM pg_roles WHERE rolname = ANY ($1::name[])`;

/** It needs `search_path = pg_catalog`. */
export async function readGrants(session: Session, entry: DatabaseEntry): Promise<LoginGrants> {
  const secured = await select<{ name: string }>(session, securedQuery);
  const [owner] = await select<Membership>(session, ownerQuery(session.version), [entry.owner ?? ""]);
  return { leaks: await findLeaks(session, entry), secured: secured.map(({ name }) => name), owner };
}
