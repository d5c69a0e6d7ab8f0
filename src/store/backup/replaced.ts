// Names the store that a restore has replaced, and queries it or the present one. Nothing is migrated or changed.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { openOffline, openUnlocked } from "../offline.ts";
import type { Row } from "../worker-messages.ts";

export interface StoreReader {
  /** Where the store is, for people. */
  readonly name: string;
  /** `rest` is SQL without parameters, such as `WHERE id = 1`. Throws if the table can't be read. */
  select(table: string, rest?: string): Promise<readonly Row[]>;
}

export interface StoreReaders {
  readonly present: StoreReader;
  /** The store that was replaced at that time, or null if it is not there. */
  replacedAt(at: number): Promise<StoreReader | null>;
}

export const replacedFile = (directory: string, at: number): string =>
  join(directory, `store.db.replaced-${new Date(at).toISOString().replaceAll(":", "-")}`);

export function storeReaders(directory: string): StoreReaders {
  return {
    present: fileReader(directory, () => openOffline(directory)),
    async replacedAt(at) {
      const file = replacedFile(directory, at);
      return existsSync(file) ? fileReader(file, () => openUnlocked(file)) : null;
    },
  };
}

function fileReader(name: string, open: () => DatabaseSync): StoreReader {
  return {
    name,
    async select(table, rest = "") {
      const database = open();
      try {
        return database.prepare(`SELECT * FROM ${table} ${rest}`).all() as Row[];
      } finally {
        database.close();
      }
    },
  };
}
