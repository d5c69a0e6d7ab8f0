// Stores shells: a JSON document per row, plus columns to search by.

import type { ShellReads, ShellWrites } from "../core/ports/shells.ts";
import type { Shell } from "../core/records/shell.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";

const toShell = ({ body }: { readonly body: string }): Shell => JSON.parse(body) as Shell;

export function shellReads(source: { readonly database: Database }): ShellReads {
  const rows = () => source.database.selectFrom("shells").select("body");

  return {
    async get(id) {
      const row = await rows().where("id", "=", id).executeTakeFirst();
      return row === undefined ? null : toShell(row);
    },
    async list({ states, holder, grant, limit }) {
      if (states.length === 0) return [];

      let query = rows().where("state", "in", [...states]);
      if (holder !== undefined) query = query.where("holder", "=", holder);
      if (grant !== undefined) query = query.where("grant_id", "=", grant);

      const found = await query.orderBy("created_at", "desc").orderBy("id", "desc").limit(limit).execute();
      return found.map(toShell);
    },
  };
}

export function shellOperations(transaction: Transaction): ShellWrites {
  return {
    ...shellReads(transaction),
    async put(shell) {
      transaction.later({
        sql: `INSERT INTO shells (id, state, holder, grant_id, created_at, body) VALUES (?, ?, ?, ?, ?, ?)
          ON CONFLICT (id) DO UPDATE SET state = excluded.state, holder = excluded.holder,
            grant_id = excluded.grant_id, created_at = excluded.created_at, body = excluded.body`,
        params: [shell.id, shell.state, shell.holder.userId, shell.grant, shell.createdAt, JSON.stringify(shell)],
      });
    },
    remove: async (id) => transaction.later({ sql: "DELETE FROM shells WHERE id = ?", params: [id] }),
  };
}
