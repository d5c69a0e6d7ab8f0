// Stores each person's last digest of the requests that wait for them, one row per person.
import type { DigestReads, SentDigest } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";
import { readThrough } from "./read-through.ts";
import type { Tables } from "./tables.ts";

type DigestRow = Tables["digests"];

export async function readDigestIn(transaction: Transaction, userId: string): Promise<SentDigest | null> {
  const row = await readRow(transaction, userId);
  return row === null ? null : digestedOf(row);
}

/** Returns false if the row's revision is not the one that was read (0 for a person without a row). */
export async function putDigest(transaction: Transaction, next: SentDigest): Promise<boolean> {
  const { userId, revision, ...body } = next;
  if (((await readRow(transaction, userId))?.revision ?? 0) !== revision - 1) return false;
  const row = { user_id: userId, revision, quiet: next.requests.length === 0 ? 1 : 0, body: JSON.stringify(body) };
  transaction.later({
    sql: `INSERT INTO digests (user_id, revision, quiet, body) VALUES (?, ?, ?, ?)
      ON CONFLICT (user_id) DO UPDATE SET revision = excluded.revision, quiet = excluded.quiet, body = excluded.body`,
    params: [userId, revision, row.quiet, row.body],
  });
  transaction.rows.set("digests", userId, row);
  return true;
}

function readRow(transaction: Transaction, userId: string): Promise<DigestRow | null> {
  const query = { sql: "SELECT * FROM digests WHERE user_id = ?", params: [userId] };
  return readThrough(transaction, { table: "digests", id: userId, query }) as Promise<DigestRow | null>;
}

export function digestReads(database: Database): DigestReads {
  return {
    async get(userId) {
      const row = await database.selectFrom("digests").selectAll().where("user_id", "=", userId).executeTakeFirst();
      return row === undefined ? null : digestedOf(row);
    },
    async loud() {
      const rows = await database.selectFrom("digests").selectAll().where("quiet", "=", 0).execute();
      return rows.map(digestedOf);
    },
  };
}

export function digestedOf(row: Tables["digests"]): SentDigest {
  const body = JSON.parse(row.body) as Omit<SentDigest, "userId" | "revision">;
  return { ...body, userId: row.user_id, revision: row.revision };
}
