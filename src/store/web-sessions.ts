// Stores the web page's sessions, and the actions that wait for their proof, encrypted.

import type { Json } from "../core/json/json.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { CookieCipher, WebSessionReads, WebSessionWrites } from "../core/ports/web-sessions.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

/** The ciphertext's associated data, so that somebody who can write rows can't move or prolong one. */
const contextOf = (id: string, expiresAt: number): string => `web session ${id} until ${expiresAt}`;

export function webSessionReads(database: Database, key: Uint8Array, clock: Clock): WebSessionReads {
  return {
    async get(id) {
      const row = await database.selectFrom("web_sessions").selectAll().where("id", "=", id).executeTakeFirst();
      if (row === undefined || Number(row.expires_at) <= clock.now()) return null;

      const text = decryptHex(contextOf(id, Number(row.expires_at)), row.encrypted, key);
      return text === null ? null : (JSON.parse(text) as Json);
    },
  };
}

export function webSessionOperations(transaction: Transaction, encryptor: Encryptor, clock: Clock): WebSessionWrites {
  const deletion = () => transaction.database.deleteFrom("web_sessions");
  const remove = async (id: string): Promise<void> =>
    transaction.later(toStatement(deletion().where("id", "=", id).compile()));

  return {
    get: (id) => webSessionReads(transaction.database, encryptor.key, clock).get(id),
    remove,
    removeAll: async () => transaction.later(toStatement(deletion().compile())),
    async put(id, value, expiresAt) {
      await remove(id);
      const encrypted = encryptHex(contextOf(id, expiresAt), JSON.stringify(value), encryptor);
      const insertion = transaction.database
        .insertInto("web_sessions")
        .values({ id, expires_at: expiresAt, encrypted });
      transaction.later(
        toStatement(deletion().where("expires_at", "<=", clock.now()).compile()),
        toStatement(insertion.compile()),
      );
    },
  };
}

export function cookieCipher(encryptor: Encryptor): CookieCipher {
  const context = "web cookie";
  return {
    encrypt: (text) => encryptHex(context, text, encryptor),
    decrypt: (cookie) => decryptHex(context, cookie, encryptor.key),
  };
}
