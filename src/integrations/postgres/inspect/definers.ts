// Decides whether a read may call a SECURITY DEFINER function, which can do what no rollback undoes.

import type { Session } from "../port.ts";
import { type CatalogFunction, select } from "./catalog.ts";
import { isHidden } from "./functions.ts";
import type { CodeUse } from "./step.ts";

/** An aggregate calls its parts without asking for the caller's right to them. */
const callableQuery = `SELECT oid FROM pg_proc p
WHERE prosecdef AND prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype) AND (
  EXISTS (SELECT FROM pg_roles r WHERE pg_has_role(session_user, r.oid, 'MEMBER') AND has_function_privilege(r.oid, p.oid, 'EXECUTE'))
  OR EXISTS (SELECT FROM pg_depend JOIN pg_aggregate ON aggfnoid = objid WHERE (refclassid, refobjid) = ('pg_proc'::regclass, p.oid)))
LIMIT 1`;

/** A body can build a name at run time, whatever its label says. So it may call any function that the login may. */
export async function mayCallDefiner(
  session: Session,
  code: readonly (CodeUse & { readonly found: CatalogFunction })[],
): Promise<boolean> {
  const running = code.filter(({ when }) => when !== "plan");
  if (running.some(({ found }) => found.isDefiner)) return true;
  const hasBody = running.some(({ found, place }) => isHidden(found, { place, login: "write" }));
  return hasBody && (await select(session, callableQuery)).length > 0;
}
