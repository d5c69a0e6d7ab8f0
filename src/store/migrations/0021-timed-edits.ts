// Adds the table of edits that last for a time.
import type { Migration } from "../migrate.ts";

export const timedEdits: Migration = {
  name: "0021-timed-edits",
  statements: ["CREATE TABLE timed_edits (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)"],
};
