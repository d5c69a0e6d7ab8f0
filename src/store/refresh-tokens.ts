// Stores the refresh token of an account link, encrypted with a key that is not in the database.
import type { RefreshTokens } from "../core/ports/store.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import type { Transaction } from "./backend.ts";
import { toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

export function refreshTokenOperations(transaction: Transaction, encryptor: Encryptor): RefreshTokens {
  return {
    async get(link) {
      const found = transaction.database.selectFrom("refresh_tokens").selectAll().where("link", "=", link.id);
      const row = await found.executeTakeFirst();
      const token = row === undefined ? null : decryptHex(refreshTokenContext(link), row.sealed, encryptor.key);
      return row === undefined || token === null ? null : { token, claimedUntil: row.claimed_until };
    },
    async put(link, { token, claimedUntil }) {
      const row = {
        link: link.id,
        sealed: encryptHex(refreshTokenContext(link), token, encryptor),
        claimed_until: claimedUntil,
      };
      eraseRefreshToken(transaction, link.id);
      transaction.later(toStatement(transaction.database.insertInto("refresh_tokens").values(row).compile()));
    },
  };
}

export function eraseRefreshToken(transaction: Transaction, link: string): void {
  transaction.later(toStatement(transaction.database.deleteFrom("refresh_tokens").where("link", "=", link).compile()));
}

/** The ciphertext's associated data: it opens for no other person, issuer or sign-in. */
export function refreshTokenContext({ id, account, link }: AccountLink): string {
  return JSON.stringify(["refresh token", id, account.teamId, account.userId, link.issuer, link.subject, link.seenAt]);
}
