// Stores the temporary changes that have not ended yet, one row each.

import type { TemporaryChange, TemporaryChangeReads, TemporaryChangeWrites } from "../core/records/temporary-change.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";

export function temporaryChangeReads(of: { readonly database: Database }): TemporaryChangeReads {
  const rows = () => of.database.selectFrom("timed_changes").select("body");
  const read = ({ body }: { body: string }) => JSON.parse(body) as TemporaryChange;
  return {
    get: async (id) => (await rows().where("id", "=", id).execute()).map(read)[0] ?? null,
    all: async () => (await rows().orderBy("id").execute()).map(read),
  };
}

export function temporaryChangesIn(transaction: Transaction): TemporaryChangeReads & TemporaryChangeWrites {
  return {
    ...temporaryChangeReads(transaction),
    put: async (temporary) =>
      transaction.later({
        sql: "INSERT INTO timed_changes (id, body) VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET body = excluded.body",
        params: [temporary.id, JSON.stringify(temporary)],
      }),
    remove: async (id) => transaction.later({ sql: "DELETE FROM timed_changes WHERE id = ?", params: [id] }),
  };
}
