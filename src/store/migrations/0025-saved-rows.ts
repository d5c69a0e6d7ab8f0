// Adds the table of the encrypted rows before and after writes: one row per request, erased when it expires.
import type { Migration } from "../migrate.ts";

export const savedRows: Migration = {
  name: "0025-saved-rows",
  statements: ["CREATE TABLE saved_rows (request TEXT NOT NULL PRIMARY KEY, encrypted TEXT NOT NULL, undone_by TEXT)"],
};
