// The feature that runs approved SQL.

import { findSql } from "../../core/records/sql.ts";
import { refuse } from "../../core/refusal.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { readEffect } from "./read/effect.ts";

export const databasesFeature: Feature = {
  name: "databases",
  effect(deps, id, change) {
    const sql = findSql([change]);
    if (sql === null) return null;
    if (sql.kind === "read") return readEffect(deps, id, change);

    return refuse("no-such-verb", "This bot runs no writes.", "List of commands: `/ops help`");
  },
};
