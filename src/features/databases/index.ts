// The feature that runs approved SQL.

import { findSql } from "../../core/records/sql.ts";
import { findSqlWrite } from "../../core/sql/write.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { readEffect } from "./read/effect.ts";
import { savedRowHooks } from "./undo/hooks.ts";
import { committedWrite } from "./write/effect.ts";

export const databasesFeature: Feature = {
  name: "databases",
  ...savedRowHooks,
  effect(deps, id, change) {
    const sql = findSql([change]);
    if (sql === null) return null;
    if (sql.kind === "read") return readEffect(deps, id, change);

    return committedWrite;
  },
  applyEffect(execution, request, step) {
    if (findSqlWrite([step.change]) === null) return null;
    if (findSql([step.change])?.maintenance !== undefined)
      return import("./maintenance/apply.ts").then(({ applyMaintenance }) =>
        applyMaintenance(execution, request, step),
      );
    return import("./write/apply.ts").then(({ applyWrite }) => applyWrite(execution, request, step));
  },
};
