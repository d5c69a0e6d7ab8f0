// Adds a sign-in's encrypted state between two pages, since the browser may return to another replica.
import type { Migration } from "../migrate.ts";

export const halfSignIns: Migration = {
  name: "0009-half-sign-ins",
  statements: ["ALTER TABLE sign_ins ADD COLUMN secret TEXT"],
};
