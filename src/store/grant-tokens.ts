// Stores grant tokens encrypted until they are handed over. Erasing also wipes them from the file (secure_delete).
import type { RequestId } from "../core/ids.ts";
import type { IssuedToken } from "../core/ports/clusters.ts";
import type { GrantTokenReads, GrantTokenWrites } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

export function grantTokenReads(database: Database): GrantTokenReads {
  return {
    async expiresAt(request) {
      const row = await database
        .selectFrom("grant_tokens")
        .select("expires_at")
        .where("request", "=", request)
        .executeTakeFirst();
      return row?.expires_at ?? null;
    },
  };
}

export function grantTokenOperations(
  transaction: Transaction,
  encryptor: Encryptor,
): GrantTokenReads & GrantTokenWrites {
  return {
    expiresAt: (request) => grantTokenReads(transaction.database).expiresAt(request),
    async put(request, issued) {
      const { database } = transaction;
      const row = {
        request,
        expires_at: issued.expiresAt,
        sealed: encryptHex(tokenContext(request), JSON.stringify(issued), encryptor),
      };
      transaction.later(
        toStatement(database.deleteFrom("grant_tokens").where("request", "=", request).compile()),
        toStatement(database.insertInto("grant_tokens").values(row).compile()),
      );
    },
    async take(request) {
      const found = await transaction.database
        .selectFrom("grant_tokens")
        .select("sealed")
        .where("request", "=", request)
        .executeTakeFirst();
      if (found === undefined) return null;
      const issued = decryptHex(tokenContext(request), found.sealed, encryptor.key);
      if (issued === null) return null;
      erase(transaction, request);
      return JSON.parse(issued) as IssuedToken;
    },
    erase: async (request) => erase(transaction, request),
  };
}

function erase(transaction: Transaction, request: RequestId): void {
  transaction.later(
    toStatement(transaction.database.deleteFrom("grant_tokens").where("request", "=", request).compile()),
  );
}

/** The ciphertext's associated data, so that it can't be decrypted as anything else under the same key. */
export const tokenContext = (request: string): string => `token of ${request}`;
