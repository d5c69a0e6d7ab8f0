// Stores links between Slack accounts and subjects. The database keeps active links unique.
import type { LinkReads } from "../core/ports/store.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import type { Transaction } from "./backend.ts";
import { countChange } from "./changes.ts";
import type { Database } from "./dialect.ts";
import { eraseRefreshToken } from "./refresh-tokens.ts";
import type { LinkRow } from "./tables.ts";

export function linkReads(database: Database): LinkReads {
  return {
    async all() {
      const rows = await database.selectFrom("links").select("body").orderBy("linked_at").orderBy("id").execute();
      return rows.map(({ body }) => JSON.parse(body) as AccountLink);
    },
  };
}

export async function readLink(database: Database, id: string): Promise<AccountLink | null> {
  const row = await database.selectFrom("links").select("body").where("id", "=", id).executeTakeFirst();
  return row === undefined ? null : (JSON.parse(row.body) as AccountLink);
}

/** False when the account or the subject has another link that has not ended. */
export async function insertLink(transaction: Transaction, link: AccountLink): Promise<boolean> {
  const inserted = await transaction.database
    .insertInto("links")
    .values(toRow(link))
    .onConflict((conflict) => conflict.doNothing())
    .executeTakeFirst();
  countChange(transaction, "links");
  return inserted.numInsertedOrUpdatedRows === 1n;
}

/** Returns false if the stored revision is not the expected one, or if the link has ended. */
export async function replaceLink(
  transaction: Transaction,
  next: AccountLink,
  expectedRevision: number,
): Promise<boolean> {
  if (next.revision !== expectedRevision + 1) {
    throw new Error(`revision ${next.revision} of link ${next.id} cannot follow ${expectedRevision}`);
  }
  const { body, revision, ended_at } = toRow(next);
  const changed = await transaction.database
    .updateTable("links")
    .set({ body, revision, ended_at })
    .where("id", "=", next.id)
    .where("revision", "=", expectedRevision)
    .where("ended_at", "is", null)
    .where("team_id", "=", next.account.teamId)
    .where("user_id", "=", next.account.userId)
    .where("issuer", "=", next.link.issuer)
    .where("subject", "=", next.link.subject)
    .executeTakeFirst();
  countChange(transaction, "links");
  if (changed.numUpdatedRows !== 1n) return false;
  // The token is erased here, so that no way of ending a link can leave it behind.
  if (next.endedAt !== null || next.link.renewal !== "on") eraseRefreshToken(transaction, next.id);
  return true;
}

function toRow(link: AccountLink): LinkRow {
  return {
    id: link.id,
    team_id: link.account.teamId,
    user_id: link.account.userId,
    issuer: link.link.issuer,
    subject: link.link.subject,
    linked_at: link.link.linkedAt,
    ended_at: link.endedAt,
    revision: link.revision,
    body: JSON.stringify(link),
    pruned: 0,
  };
}
