// Adds the table that tracks unfinished prunings, and a column for the stub of a pruned request.
import type { Migration } from "../migrate.ts";

export const prunings: Migration = {
  name: "0010-prunings",
  statements: [
    "CREATE TABLE prunings (seq INTEGER NOT NULL PRIMARY KEY, ended_at BIGINT)",
    "ALTER TABLE requests ADD COLUMN pruned TEXT",
  ],
};
