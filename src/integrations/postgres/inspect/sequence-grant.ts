// Names the grant that a login lacks to read a sequence. USAGE is enough for nextval(), but not for SELECT.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { InspectionRequest, SqlInspection } from "../../../core/sql/inspection.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Session } from "../port.ts";
import { beginReadOnly, planningMs } from "./explain.ts";

const unreadableQuery = `SELECT pg_catalog.format('%I.%I', nspname, relname), pg_catalog.quote_ident(current_user)
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace,
  pg_catalog.json_array_elements_text($1::pg_catalog.json) name
WHERE relkind = 'S' AND NOT pg_catalog.has_table_privilege(c.oid, 'SELECT')
  AND (name = '"' || nspname || '"."' || relname || '"'
    OR (name = '"' || relname || '"' AND pg_catalog.pg_table_is_visible(c.oid))) ORDER BY 1 LIMIT 1`;

/** Returns `found` unless it is a refusal for a missing right, and the SQL reads such a sequence. */
export async function nameSequenceGrant(
  session: Session,
  { statements, login }: InspectionRequest,
  found: SqlInspection | Refusal,
): Promise<SqlInspection | Refusal> {
  if (!isRefusal(found) || found.cause !== "login-lacks-right") return found;

  const names = statements
    .flatMap(({ reads }) => reads)
    .map(({ schema, name }) => (schema === null ? `"${name}"` : `"${schema}"."${name}"`));
  await beginReadOnly(session, planningMs);
  const { rows } = await session.query(unreadableQuery, { values: [JSON.stringify(names)] });
  await session.query("ROLLBACK");

  const [sequence, role] = rows[0] ?? [];
  if (sequence === undefined) return found;
  return refuse(
    "target-refuses",
    visible(`The bot's ${login} login may not read the sequence ${sequence}.`),
    visible(`Admin: run GRANT SELECT ON SEQUENCE ${sequence} TO ${role};`),
  );
}
