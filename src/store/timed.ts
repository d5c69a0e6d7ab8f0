// Stores the temporary changes that have not ended yet, one row each.

import type { TimedChange, TimedReads, TimedWrites } from "../core/records/timed.ts";
import type { Database } from "./dialect.ts";
import type { Transaction } from "./under-way.ts";

export function timedReads(of: { readonly database: Database }): TimedReads {
  const rows = () => of.database.selectFrom("timed_changes").select("body");
  const read = ({ body }: { body: string }) => JSON.parse(body) as TimedChange;
  return {
    get: async (id) => (await rows().where("id", "=", id).execute()).map(read)[0] ?? null,
    all: async () => (await rows().orderBy("id").execute()).map(read),
  };
}

export function timedIn(transaction: Transaction): TimedReads & TimedWrites {
  return {
    ...timedReads(transaction),
    put: async (timed) =>
      transaction.later({
        sql: "INSERT INTO timed_changes (id, body) VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET body = excluded.body",
        params: [timed.id, JSON.stringify(timed)],
      }),
    remove: async (id) => transaction.later({ sql: "DELETE FROM timed_changes WHERE id = ?", params: [id] }),
  };
}
