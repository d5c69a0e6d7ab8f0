// Names the tables that a restore has replaced in PostgreSQL, and queries them or the present ones.
import type { Client } from "pg";
import type { StoreReader, StoreReaders } from "../backup/replaced.ts";
import { command, sendOne } from "./send.ts";

/** The name of their schema, or the prefix of their names. */
export const replacedName = (at: number): string => `replaced_${new Date(at).toISOString().replace(/\D/g, "")}`;

export function storeReadersOn(client: Client): StoreReaders {
  const reader = (name: string, prefix: string): StoreReader => ({
    name,
    select: async (table, rest = "") =>
      (await sendOne(client, command(`SELECT * FROM ${prefix}${table} ${rest}`))).rows,
  });
  return {
    present: reader("the database", ""),
    async replacedAt(at) {
      const name = replacedName(at);
      const sql = "SELECT to_regnamespace(?)::text AS schema, to_regclass(?)::text AS copy";
      const [found] = (await sendOne(client, { sql, params: [name, `${name}_migrations`] })).rows;
      if (typeof found?.schema === "string") return reader(`the schema ${name}`, `${name}.`);
      return typeof found?.copy === "string" ? reader(`the tables ${name}_*`, `${name}_`) : null;
    },
  };
}
