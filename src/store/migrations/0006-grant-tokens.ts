// Adds the table of encrypted grant tokens that wait to be handed over: one row per request, erased when taken.
import type { Migration } from "../migrate.ts";

export const grantTokens: Migration = {
  name: "0006-grant-tokens",
  statements: [
    `CREATE TABLE grant_tokens (
      request TEXT NOT NULL PRIMARY KEY,
      expires_at BIGINT NOT NULL,
      sealed TEXT NOT NULL
    )`,
  ],
};
