// Adds the table of encrypted output: one row per request, erased when it expires.
import type { Migration } from "../migrate.ts";

export const outputs: Migration = {
  name: "0022-outputs",
  statements: ["CREATE TABLE outputs (request TEXT NOT NULL PRIMARY KEY, encrypted TEXT NOT NULL)"],
};
