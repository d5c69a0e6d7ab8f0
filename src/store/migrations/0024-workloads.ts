// Adds the table of workloads' histories.
import type { Migration } from "../migrate.ts";

export const workloads: Migration = {
  name: "0024-workloads",
  statements: ["CREATE TABLE workloads (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)"],
};
