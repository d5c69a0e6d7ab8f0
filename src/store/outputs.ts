// Stores the output of requests encrypted. On SQLite, erasing also wipes it from the file (secure_delete).
import type { OutputReads, OutputWrites } from "../core/ports/outputs.ts";
import type { SavedOutput } from "../core/records/output.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

export function outputReads(database: Database, key: Uint8Array): OutputReads {
  return {
    async get(request) {
      const row = await database
        .selectFrom("outputs")
        .select("encrypted")
        .where("request", "=", request)
        .executeTakeFirst();
      const text = row === undefined ? null : decryptHex(outputContext(request), row.encrypted, key);
      return text === null ? null : (JSON.parse(text) as SavedOutput);
    },
  };
}

export function outputOperations(transaction: Transaction, encryptor: Encryptor): OutputWrites {
  return {
    async insert(saved) {
      const { database } = transaction;
      const { request } = saved;
      const found = await database.selectFrom("outputs").select("request").where("request", "=", request).execute();
      if (found.length > 0) return false;
      const encrypted = encryptHex(outputContext(request), JSON.stringify(saved), encryptor);
      transaction.later(toStatement(database.insertInto("outputs").values({ request, encrypted }).compile()));
      return true;
    },
    async erase(request) {
      transaction.later(
        toStatement(transaction.database.deleteFrom("outputs").where("request", "=", request).compile()),
      );
    },
  };
}

/** The ciphertext's associated data, so that it can't be decrypted as another request's output. */
export const outputContext = (request: string): string => `output of ${request}`;
