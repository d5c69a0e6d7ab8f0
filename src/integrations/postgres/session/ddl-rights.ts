// Asks whether the login could run any DDL by itself, as it must in a block or a routine without `--as-owner`.

import type { FoundSession } from "../../../core/sql/inspection.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Session } from "../port.ts";

/** Every owner of an object has an entry in pg_shdepend, except for the first superuser. */
const mayDefineQuery = `SELECT pg_catalog.has_database_privilege(pg_catalog.current_database(), 'CREATE')
  OR EXISTS (SELECT FROM pg_catalog.pg_namespace
    WHERE nspname !~ '^pg_' AND pg_catalog.has_schema_privilege(oid, 'CREATE'))
  OR EXISTS (SELECT FROM pg_catalog.pg_shdepend WHERE deptype = 'o' AND pg_catalog.pg_has_role(refobjid, 'USAGE'))`;

/** Call it while the session has the login's own role. */
export async function findDdlRights(
  session: Session,
  statements: readonly SqlStatement[],
): Promise<Pick<FoundSession, "lacksDdlRights">> {
  const isDdl = statements.some(({ kind }) => kind === "ddl");
  if (!isDdl || !statements.some(({ hasHiddenCode, functions }) => hasHiddenCode || functions.length > 0)) return {};

  const { rows } = await session.query(mayDefineQuery);
  return rows[0]?.[0] === "t" ? {} : { lacksDdlRights: true };
}
