// A sample future migration that rewrites every audit record into new columns.
import type { Migration } from "../../src/store/migrate.ts";

export const futureMigration: Migration = {
  name: "0099-tomorrow",
  statements: [
    "ALTER TABLE audit RENAME TO audit_before",
    "CREATE TABLE audit AS SELECT * FROM audit_before",
    "INSERT INTO settings (name, value) SELECT 'n' || seq, 'x' FROM audit",
    "DROP TABLE audit_before",
  ],
};
