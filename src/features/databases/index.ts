// The feature that runs approved SQL.

import { findSql } from "../../core/records/sql.ts";
import { findSqlWrite } from "../../core/sql/write.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { withSqlHint } from "./denied-sql.ts";
import { readEffect } from "./read/effect.ts";
import { savedRowHooks } from "./undo/hooks.ts";
import { committedWrite } from "./write/effect.ts";

export const databasesFeature: Feature = {
  name: "databases",
  ...savedRowHooks,
  afterDenial: (_, denial, { plan }) => withSqlHint(denial, plan),
  effect(deps, id, change) {
    const sql = findSql([change]);
    if (sql === null) return null;
    if (sql.kind === "read") return readEffect(deps, id, change);

    return committedWrite;
  },
  async applyChange(execution, request, { change, ...step }) {
    if (change.kind !== "effect" || findSqlWrite([change]) === null) return null;
    if (findSql([change])?.maintenance !== undefined)
      return (await import("./maintenance/apply.ts")).applyMaintenance(execution, request, { ...step, change });
    return (await import("./write/apply.ts")).applyWrite(execution, request, { ...step, change });
  },
};
