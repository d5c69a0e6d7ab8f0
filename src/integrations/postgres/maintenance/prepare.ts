// Checks that maintenance can run in a session, and notes the catalog. It does so for the card, and again at the start.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { MaintenanceStart } from "../../../core/sql/maintenance.ts";
import type { Session } from "../port.ts";
import { readRelations } from "./catalog.ts";
import { checkNamed, findNamed } from "./named.ts";
import { noteCatalog } from "./result.ts";
import { inTransaction, type Work } from "./session.ts";
import { checkPooled } from "./settings.ts";

type Prepared =
  | { readonly way: "in-transaction" }
  | { readonly way: "alone"; readonly start: MaintenanceStart; readonly isPooled: boolean };

const sessionQuery = `SELECT extract(epoch FROM clock_timestamp()), pg_backend_pid(),
  EXISTS (SELECT FROM pg_roles WHERE rolsuper AND rolname IN (current_user, $1))`;

export async function prepare(session: Session, work: Work): Promise<Prepared | Refusal> {
  const { maintenance, sql } = work;
  const prepared = await inTransaction(session, work, async (transaction): Promise<Prepared | Refusal> => {
    const [at, pid, isSuperuser] =
      (await transaction.query(sessionQuery, { values: [sql.owner ?? null] })).rows[0] ?? [];
    if (isSuperuser !== "f")
      return refuse(
        "target-refuses",
        "Its login or owner is a superuser, as whom the bot runs no SQL.",
        "Admin: run countersign doctor.",
      );
    const named = await findNamed(transaction, work);
    if (isRefusal(named)) return named;
    const scope = { at: at ?? "", relations: named.map(({ name }) => name) };
    const all = await readRelations(transaction, maintenance, scope);
    const [refusal] = named.flatMap((one) => checkNamed(one, work, all) ?? []);
    if (refusal !== undefined) return refusal;
    const isPooled = Number(pid) !== session.announcedPid;
    const fitsTransaction = maintenance.task === "analyze" || (maintenance.risk === null && !named[0]?.isPartitioned);
    if (isPooled && fitsTransaction) return { way: "in-transaction" };
    return { way: "alone", isPooled, start: { ...scope, ...noteCatalog(maintenance, all) } };
  });
  if (isRefusal(prepared) || prepared.way === "in-transaction" || !prepared.isPooled) return prepared;
  return (await checkPooled(session, work)) ?? prepared;
}
