// Has the server check the names and types of statements that it must not plan, since planning would run code.

import { randomBytes } from "node:crypto";
import type { Refusal } from "../../../core/refusal.ts";
import type { InspectionRequest } from "../../../core/sql/inspection.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Session } from "../port.ts";
import { beginReadOnly, endFailed, planningMs, toMistake } from "./explain.ts";

/** PREPARE reads literals, and one of an array or a row runs the checks of its domains. */
const domainCodeQuery = `
SELECT FROM pg_constraint k JOIN pg_depend ON (classid, objid) = ('pg_constraint'::regclass, k.oid)
WHERE contypid <> 0 AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) LIMIT 1`;

export async function findMistake(
  session: Session,
  request: InspectionRequest,
  statements: readonly SqlStatement[],
): Promise<Refusal | null> {
  if (statements.length === 0 || (await hasDomainCode(session))) return null;
  // A prepared statement outlasts its transaction, and a pooler passes it on.
  const name = `countersign_${randomBytes(8).toString("hex")}`;
  const prefix = `/* countersign ${request.requestId ?? ""} */ PREPARE ${name} AS `;
  await beginReadOnly(session, planningMs);
  // A gap in the numbers of its parameters would pass for a mistake.
  for (const statement of statements.filter(({ parameters }) => parameters.every((n, at) => n === at + 1))) {
    try {
      await session.query(prefix + statement.text);
    } catch (error) {
      await endFailed(session, error);
      return toMistake(error, request, { statement, prefix });
    }
    await session.query(`DEALLOCATE ${name}`);
  }
  await session.query("ROLLBACK");
  return null;
}

async function hasDomainCode(session: Session): Promise<boolean> {
  await beginReadOnly(session, planningMs);
  await session.query("SET LOCAL search_path = pg_catalog");
  const { rows } = await session.query(domainCodeQuery);
  await session.query("ROLLBACK");
  return rows.length > 0;
}
