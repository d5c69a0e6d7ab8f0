// Adds the columns that keep a job which is stored while it runs.
import type { Migration } from "../migrate.ts";

export const jobReruns: Migration = {
  name: "0023-job-reruns",
  statements: [
    "ALTER TABLE jobs ADD COLUMN rerun_at BIGINT",
    "ALTER TABLE jobs ADD COLUMN reruns BIGINT NOT NULL DEFAULT 0",
  ],
};
