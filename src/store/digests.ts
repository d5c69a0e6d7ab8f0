// Stores each person's last digest of the requests that wait for them, one row per person.
import type { DigestReads, SentDigest } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { type Database, paddedList, padToPowerOfTwo } from "./dialect.ts";
import type { ReadByKey } from "./gather-reads.ts";
import type { Tables } from "./tables.ts";

type DigestRow = Tables["digests"];

export async function readDigestsIn(
  transaction: Transaction,
  userIds: readonly string[],
): Promise<readonly SentDigest[]> {
  const { rows } = transaction;
  const uncached = userIds.filter((userId) => rows.get("digests", userId) === undefined);
  if (uncached.length > 0) {
    const { places, params } = paddedList(uncached);
    const answer = await transaction.ask({ sql: `SELECT * FROM digests WHERE user_id IN ${places}`, params });
    const found = new Map(answer.rows.map((row) => [row.user_id, row]));
    for (const userId of uncached) rows.read("digests", userId, found.get(userId) ?? null);
  }
  return userIds.flatMap((userId) => (rows.get("digests", userId) as DigestRow | null) ?? []).map(toSentDigest);
}

/** Returns false if the row's revision is not the one that was read (0 for a person without a row). */
export async function putDigest(transaction: Transaction, next: SentDigest): Promise<boolean> {
  const { userId, revision, ...body } = next;
  const [stored] = await readDigestsIn(transaction, [userId]);
  if ((stored?.revision ?? 0) !== revision - 1) return false;
  const row = { user_id: userId, revision, quiet: next.requests.length === 0 ? 1 : 0, body: JSON.stringify(body) };
  transaction.later({
    sql: `INSERT INTO digests (user_id, revision, quiet, body) VALUES (?, ?, ?, ?)
      ON CONFLICT (user_id) DO UPDATE SET revision = excluded.revision, quiet = excluded.quiet, body = excluded.body`,
    params: [userId, revision, row.quiet, row.body],
    writes: `digests/${userId}`,
  });
  transaction.rows.set("digests", userId, row);
  return true;
}

export function digestReads(database: Database, byKey: ReadByKey): DigestReads {
  return {
    get: byKey(async (userIds: readonly string[]) => {
      const rows = await database
        .selectFrom("digests")
        .selectAll()
        .where("user_id", "in", padToPowerOfTwo(userIds))
        .execute();
      return new Map(rows.map((row) => [row.user_id, toSentDigest(row)]));
    }),
    async loud() {
      const rows = await database.selectFrom("digests").selectAll().where("quiet", "=", 0).execute();
      return rows.map(toSentDigest);
    },
  };
}

export function toSentDigest(row: Tables["digests"]): SentDigest {
  const body = JSON.parse(row.body) as Omit<SentDigest, "userId" | "revision">;
  return { ...body, userId: row.user_id, revision: row.revision };
}
