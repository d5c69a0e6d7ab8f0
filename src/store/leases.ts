// Stores named leases that one process holds at a time. A lease expires, so a dead holder frees it.
// An advisory lock would not do: a closed session does not prove that its process is dead, and poolers close sessions.

import type { Transaction } from "./backend.ts";
import { toStatement } from "./dialect.ts";

export interface LeaseRequest {
  readonly name: string;
  readonly holder: string;
  readonly until: number;
  readonly now: number;
}

/** True if the holder has the lease until `until`: it was free, had expired, or was already theirs. */
export async function takeLease(transaction: Transaction, lease: LeaseRequest): Promise<boolean> {
  const { name, holder, until, now } = lease;
  const taken = await transaction.database
    .insertInto("leases")
    .values({ name, holder, until })
    .onConflict((conflict) =>
      conflict
        .column("name")
        .doUpdateSet({ holder, until })
        .where(({ eb, or }) => or([eb("leases.until", "<=", now), eb("leases.holder", "=", holder)])),
    )
    .executeTakeFirst();
  return taken.numInsertedOrUpdatedRows === 1n;
}

export function freeLease(transaction: Transaction, name: string, holder: string): void {
  const deletion = transaction.database.deleteFrom("leases").where("name", "=", name).where("holder", "=", holder);
  transaction.later(toStatement(deletion.compile()));
}
