// Adds the tables of watches, of their notices, and of what their topics remember.
import type { Migration } from "../migrate.ts";

export const watches: Migration = {
  name: "0020-watches",
  statements: [
    "CREATE TABLE watches (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE watch_notices (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE watch_states (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
  ],
};
