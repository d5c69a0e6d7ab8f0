// Adds the columns needed to check a stored alert against Alertmanager.
import type { Migration } from "../migrate.ts";

export const alertChecks: Migration = {
  name: "0018-alert-checks",
  statements: [
    "ALTER TABLE incident_alerts ADD COLUMN name TEXT NOT NULL DEFAULT ''",
    "ALTER TABLE incident_alerts ADD COLUMN heard_at BIGINT NOT NULL DEFAULT 0",
    "ALTER TABLE incident_alerts ADD COLUMN listed_by TEXT NOT NULL DEFAULT ''",
  ],
};
