// Orders the lock modes, and says which one ALTER TABLE takes. It follows AlterTableGetLockLevel in tablecmds.c.

import type { AlterTableCmd, AlterTableType, Node } from "libpg-query";
import type { SqlLockMode } from "../../../core/sql/statements.ts";
import { as } from "./tree.ts";

/** From weak to strong. The server numbers them from 1. */
export const lockModes: readonly SqlLockMode[] = [
  "ACCESS SHARE",
  "ROW SHARE",
  "ROW EXCLUSIVE",
  "SHARE UPDATE EXCLUSIVE",
  "SHARE",
  "SHARE ROW EXCLUSIVE",
  "EXCLUSIVE",
  "ACCESS EXCLUSIVE",
];

const besideWrites: readonly (AlterTableType | undefined)[] = [
  "AT_SetStatistics",
  "AT_SetOptions",
  "AT_ResetOptions",
  "AT_ClusterOn",
  "AT_DropCluster",
  "AT_ValidateConstraint",
  "AT_AttachPartition",
  "AT_DetachPartitionFinalize",
];

/** The storage parameters that can be set while others write. */
const lightParameter =
  /^((auto)?vacuum_.*|fillfactor|toast_tuple_target|parallel_workers|log_autovacuum_min_duration|deduplicate_items)$/;

/** The strongest that one of its subcommands needs. */
export function alterTableLockMode(commands: readonly Node[] = []): SqlLockMode {
  const needed = commands.map((command) => subcommandMode(as("AlterTableCmd", command) ?? {}));
  return lockModes.findLast((mode) => needed.includes(mode)) ?? "ACCESS EXCLUSIVE";
}

function subcommandMode({ subtype, def }: AlterTableCmd): SqlLockMode {
  if (besideWrites.includes(subtype)) return "SHARE UPDATE EXCLUSIVE";
  if (subtype?.includes("Trig")) return "SHARE ROW EXCLUSIVE";
  if (subtype === "AT_AddConstraint" && as("Constraint", def)?.contype === "CONSTR_FOREIGN")
    return "SHARE ROW EXCLUSIVE";
  if (subtype !== "AT_SetRelOptions" && subtype !== "AT_ResetRelOptions") return "ACCESS EXCLUSIVE";
  const isLight = as("List", def)?.items?.every((item) => lightParameter.test(as("DefElem", item)?.defname ?? ""));
  return isLight ? "SHARE UPDATE EXCLUSIVE" : "ACCESS EXCLUSIVE";
}
