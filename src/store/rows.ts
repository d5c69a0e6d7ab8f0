// Reads and writes the tables that hold one JSON document for each id.

import type { RowReads, RowWrites } from "../core/ports/rows.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";

type Table =
  | "timed_changes"
  | "timed_edits"
  | "watches"
  | "watch_notices"
  | "watch_states"
  | "workloads"
  | "passkeys"
  | "slack_answers";

/** Turns a document into its row's body, and back. */
export interface BodyFormat<T> {
  write(document: T): string;
  read(row: { readonly id: string; readonly body: string }): T;
}

const plainJson = <T>(): BodyFormat<T> => ({ write: JSON.stringify, read: ({ body }) => JSON.parse(body) as T });

export function rowReads<T>(
  input: { readonly database: Database },
  table: Table,
  { read }: BodyFormat<T> = plainJson(),
): RowReads<T> {
  const rows = () => input.database.selectFrom(table).select(["id", "body"]);
  return {
    get: async (id) => (await rows().where("id", "=", id).execute()).map(read)[0] ?? null,
    all: async () => (await rows().orderBy("id").execute()).map(read),
  };
}

export function rowOperations<T extends { readonly id: string }>(
  transaction: Transaction,
  table: Table,
  format: BodyFormat<T> = plainJson(),
): RowWrites<T> {
  return {
    ...rowReads(transaction, table, format),
    put: async (row) =>
      transaction.later({
        sql: `INSERT INTO ${table} (id, body) VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET body = excluded.body`,
        params: [row.id, format.write(row)],
      }),
    remove: async (id) => transaction.later({ sql: `DELETE FROM ${table} WHERE id = ?`, params: [id] }),
  };
}
