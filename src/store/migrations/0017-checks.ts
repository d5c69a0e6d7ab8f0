// Adds the table that remembers what each digest of checks has reported.
import type { Migration } from "../migrate.ts";

export const checks: Migration = {
  name: "0017-checks",
  statements: [
    "CREATE TABLE checks (id TEXT NOT NULL PRIMARY KEY, reader TEXT NOT NULL, ran_at BIGINT NOT NULL, body TEXT NOT NULL)",
  ],
};
