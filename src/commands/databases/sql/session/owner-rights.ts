// Tells approvers where SQL can use the owner's rights beyond what its text shows.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import type { SqlInput } from "../../../../core/records/sql.ts";

export function formatOwnerRights({ owner, hiddenColumns = [] }: DatabaseEntry, sql: SqlInput): string | null {
  if (owner === undefined || sql.kind === "read") return null;
  if (sql.asOwner)
    return `Warning: as ${owner}, it is not bound by hidden columns, or by row security unless a table forces it.`;
  const hasHidden = hiddenColumns.length > 0;
  if (sql.hiddenCode !== undefined)
    return `Its code can take the role ${owner}${hasHidden ? ", and so read hidden columns" : ""}.`;
  const mayCopy = hasHidden && sql.owner !== undefined && sql.maintenance === undefined;
  return mayCopy ? `As ${owner}, DDL can copy or grant hidden columns.` : null;
}
