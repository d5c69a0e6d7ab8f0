// Reads the catalog as it is without an open transaction's changes, through a second connection.
// A copy from the start would lack what others commit while the transaction waits for its locks.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import type { Write } from "../write/reach.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";

/** Only the write itself could have locked a catalog for long, and it waits for this connection. */
const lockTimeoutMs = 2_000;

export interface Committed {
  readonly session: Session;
  /**
   * SQL for whether an id, such as a row's `xmin`, is of a transaction that is still open and no older than the write.
   * That includes the write's subtransactions. It works on both connections.
   */
  isOpen(id: string): string;
}

const refuseConnection = (why: string): Refusal =>
  refuse("busy", `The check needs a second connection of the writing login. ${why}`, "Request it again.");

export async function readCommitted<T>(
  transaction: Transaction,
  { connector, requestId, signal }: Write,
  work: (committed: Committed) => Promise<T>,
): Promise<T | Refusal> {
  const own = BigInt((await transaction.query("SELECT pg_current_xact_id()")).rows[0]?.[0] ?? 0);
  const options = { login: "write", withinMs: ownStatementMs, requestId, signal } as const;

  try {
    const found = await connector.withSession(options, async (session) => {
      const second = new Transaction(session, { requestId, lockTimeoutMs, idleLimitMs: ownStatementMs });
      await second.begin();

      // In a transaction without an id, an age counts from the next id.
      const { rows } = await second.query(`SELECT age('${own}'::xid8::xid), pg_xact_status('${own}')`);
      const [age, status] = rows[0] ?? [];
      if (session.isStandby || status !== "in progress") return null;

      const result = await work({ session: second.session, isOpen: (id) => isOpenSql(id, own, Number(age)) });
      await second.query("ROLLBACK");
      return { result };
    });
    if (found === null) return refuseConnection("It led to another server.");
    return isRefusal(found) ? refuseConnection(found.message) : found.result;
  } catch (error) {
    if (error instanceof QueryError) return refuseConnection(`When asked, ${error.message}.`);
    throw error;
  }
}

/** A row has only 32 bits of an id, and `pg_xact_status` fails for one that is not given out yet. */
function isOpenSql(id: string, own: bigint, idsSince: number): string {
  const distance = `((SELECT age('${own}'::xid8::xid)::int8) - age(${id}))`;
  return `CASE WHEN ${distance} BETWEEN 0 AND ${idsSince - 1}
    THEN pg_xact_status((${own} + ${distance})::text::xid8) = 'in progress' ELSE false END`;
}
