// Stores the rows before and after a write encrypted.
import { createHmac } from "node:crypto";
import type { SavedRowReads, SavedRowWrites } from "../core/ports/outputs.ts";
import type { SavedRows } from "../core/sql/saved-rows.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

export function savedRowReads(database: Database, key: Uint8Array): SavedRowReads {
  return {
    async get(request) {
      const row = await database.selectFrom("saved_rows").selectAll().where("request", "=", request).executeTakeFirst();
      const text = row === undefined ? null : decryptHex(rowsContext(request), row.encrypted, key);
      if (row === undefined || text === null) return null;
      const digestKey = createHmac("sha256", key).update(rowsContext(request)).digest();
      const digest = createHmac("sha256", digestKey).update(text).digest("hex");
      return { ...(JSON.parse(text) as SavedRows), digest, undoneBy: row.undone_by };
    },
  };
}

export function savedRowOperations(transaction: Transaction, encryptor: Encryptor): SavedRowWrites {
  return {
    async insert(saved) {
      const { request } = saved;
      const encrypted = encryptHex(rowsContext(request), JSON.stringify(saved), encryptor);
      const query = transaction.database.insertInto("saved_rows").values({ request, encrypted, undone_by: null });
      transaction.later(toStatement(query.compile()));
    },
    async markUndone(request, by) {
      const query = transaction.database.updateTable("saved_rows").set({ undone_by: by });
      transaction.later(toStatement(query.where("request", "=", request).compile()));
    },
    async erase(request) {
      const query = transaction.database.deleteFrom("saved_rows").where("request", "=", request);
      transaction.later(toStatement(query.compile()));
    },
  };
}

/** The ciphertext's associated data, so that it can't be decrypted as another request's rows. */
export const rowsContext = (request: string): string => `saved rows of ${request}`;
