// Stores grants: a JSON document per row, plus columns to search by.

import type { GrantReads } from "../core/ports/store.ts";
import type { Grant } from "../core/records/access.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import type { Tables } from "./tables.ts";

export function grantReads(database: Database): GrantReads {
  return {
    async get(id) {
      const row = await database.selectFrom("grants").select("body").where("id", "=", id).executeTakeFirst();
      return row === undefined ? null : toGrant(row);
    },
    async list({ states, beneficiaryUserId, limit }) {
      let query = database.selectFrom("grants").select("body");
      // An empty list of states matches nothing, since no id is null.
      if (states !== undefined)
        query = states.length === 0 ? query.where("id", "is", null) : query.where("state", "in", [...states]);
      if (beneficiaryUserId !== undefined) query = query.where("beneficiary", "=", beneficiaryUserId);
      const rows = await query.orderBy("planned_at", "desc").orderBy("id", "desc").limit(limit).execute();
      return rows.map(toGrant);
    },
  };
}

export function insertGrant(transaction: Transaction, grant: Grant): void {
  transaction.later(toStatement(transaction.database.insertInto("grants").values(toRow(grant)).compile()));
}

/** Returns false if the stored revision is not the expected one. */
export async function replaceGrant(
  transaction: Transaction,
  input: { readonly next: Grant; readonly expectedRevision: number },
): Promise<boolean> {
  const { next, expectedRevision } = input;
  if (next.revision !== expectedRevision + 1)
    throw new Error(`revision ${next.revision} of grant ${next.id} cannot follow ${expectedRevision}`);
  const { id, ...columns } = toRow(next);
  const changed = await transaction.database
    .updateTable("grants")
    .set(columns)
    .where("id", "=", id)
    .where("revision", "=", expectedRevision)
    .executeTakeFirst();
  return changed.numUpdatedRows === 1n;
}

function toRow(grant: Grant): Tables["grants"] {
  return {
    id: grant.id,
    state: grant.state,
    beneficiary: grant.beneficiary.userId,
    revision: grant.revision,
    planned_at: grant.plannedAt,
    body: JSON.stringify(grant),
  };
}

function toGrant({ body }: Pick<Tables["grants"], "body">): Grant {
  // Older grants have no `tokenOf`, and no waiting token.
  return { tokenOf: null, ...(JSON.parse(body) as Omit<Grant, "tokenOf">) } as Grant;
}
