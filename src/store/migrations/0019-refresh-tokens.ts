// Adds the table of the encrypted refresh tokens that renew people's groups.
import type { Migration } from "../migrate.ts";

export const refreshTokens: Migration = {
  name: "0019-refresh-tokens",
  statements: [
    `CREATE TABLE refresh_tokens (
      link TEXT NOT NULL PRIMARY KEY,
      sealed TEXT NOT NULL,
      claimed_until BIGINT NOT NULL
    )`,
  ],
};
