// Reads the SQLite store as it was at one moment, while a bot may go on writing. Nothing is migrated or changed.
import { statSync } from "node:fs";
import { join } from "node:path";
import type { AuditHead } from "../backend.ts";
import { isSnapshot, openOffline } from "../offline.ts";
import type { Row } from "../worker-messages.ts";
import { columnList, type Schema, schemaAfter, type TableShape } from "./schema.ts";

export interface Snapshot {
  readonly schema: Schema;
  readonly head: AuditHead;
  /** In the order of the table's key. One table at a time. */
  rows(table: TableShape): Iterable<Row> | AsyncIterable<Row>;
}

export async function withSnapshot<T>(directory: string, work: (snapshot: Snapshot) => Promise<T>): Promise<T> {
  // A store that this user can't write is read without locks, so a bot that starts meanwhile would go unnoticed.
  const stampAtStart = isSnapshot(directory) ? fileStamp(directory) : null;
  const database = openOffline(directory);
  try {
    database.exec("BEGIN");
    const applied = database.prepare("SELECT name FROM migrations").all();
    const head = database.prepare("SELECT size, hash FROM audit_head WHERE id = 1").get();
    return await work({
      schema: schemaAfter(applied.map(({ name }) => String(name))),
      head: { size: Number(head?.size), hash: String(head?.hash) },
      *rows({ name, columns, keys }) {
        const select = database.prepare(`SELECT ${columnList(columns)} FROM ${name} ORDER BY ${columnList(keys)}`);
        for (const row of select.iterate()) yield row as Row;
        if (stampAtStart !== null && stampAtStart !== fileStamp(directory))
          throw new Error(`A bot started on ${directory} during the backup. Try again.`);
      },
    });
  } finally {
    database.close();
  }
}

function fileStamp(directory: string): string {
  const files = ["store.db", "store.db-wal"].map((name) => statSync(join(directory, name), { throwIfNoEntry: false }));
  return files.map((file) => `${file?.mtimeMs} ${file?.size}`).join();
}
