// Says which relations DDL, TRUNCATE and LOCK act on, and in which lock mode. When in doubt, it is the strongest.

import type { ObjectType } from "libpg-query";
import type { SqlLockMode, SqlName } from "../../../core/sql/statements.ts";
import { isDdlStatement } from "./commands.ts";
import { alterTableLockMode, lockModes } from "./lock-modes.ts";
import { as, type NodeType, nameParts, relationName, toName, type Visit } from "./tree.ts";

/** By the node that names the relation. Null where the relation is new, or is not locked. */
const byParent: Readonly<Partial<Record<NodeType, SqlLockMode | null>>> = {
  AlterSeqStmt: "SHARE ROW EXCLUSIVE",
  CompositeTypeStmt: null,
  Constraint: "SHARE ROW EXCLUSIVE",
  CreateSeqStmt: null,
  CreateStatsStmt: "SHARE UPDATE EXCLUSIVE",
  CreateTableAsStmt: null,
  GrantStmt: null,
  IndexStmt: "SHARE",
  PartitionCmd: "ACCESS EXCLUSIVE",
  SelectStmt: null,
  TableLikeClause: "ACCESS SHARE",
  TruncateStmt: "ACCESS EXCLUSIVE",
  VacuumRelation: "SHARE UPDATE EXCLUSIVE",
};

/** Null also for the relations of a query, INSERT, UPDATE, DELETE or MERGE. */
export function ddlLockMode({ parent, field }: Visit<"RangeVar">): SqlLockMode | null {
  if (parent === null) return null;
  switch (parent.type) {
    case "AlterTableStmt":
      return alterTableLockMode(parent.node.cmds);
    case "AlterTableCmd":
      return parent.node.subtype === "AT_AddInherit" ? "SHARE UPDATE EXCLUSIVE" : "ACCESS SHARE";
    case "CreateStmt":
      if (field === "relation") return null;
      return parent.node.partbound === undefined ? "SHARE UPDATE EXCLUSIVE" : "ACCESS EXCLUSIVE";
    case "CreateTrigStmt":
      return field === "relation" ? "SHARE ROW EXCLUSIVE" : "ACCESS SHARE";
    case "LockStmt":
      return lockModes[(parent.node.mode ?? 0) - 1] ?? "ACCESS EXCLUSIVE";
    case "RefreshMatViewStmt":
      return parent.node.concurrent ? "EXCLUSIVE" : "ACCESS EXCLUSIVE";
    case "ReindexStmt":
      return parent.node.kind === "REINDEX_OBJECT_TABLE" ? "SHARE" : "ACCESS EXCLUSIVE";
    case "RenameStmt":
      return parent.node.renameType === "OBJECT_INDEX" ? "SHARE UPDATE EXCLUSIVE" : "ACCESS EXCLUSIVE";
    case "ViewStmt":
      return parent.node.replace ? "ACCESS EXCLUSIVE" : null;
    default:
      if (Object.hasOwn(byParent, parent.type)) return byParent[parent.type] ?? null;
      return isDdlStatement(parent) ? "ACCESS EXCLUSIVE" : null;
  }
}

type ObjectTypes = readonly (ObjectType | undefined)[];

const relations: ObjectTypes = [
  "OBJECT_TABLE",
  "OBJECT_VIEW",
  "OBJECT_MATVIEW",
  "OBJECT_FOREIGN_TABLE",
  "OBJECT_SEQUENCE",
  "OBJECT_INDEX",
];
const partsOfTables: ObjectTypes = ["OBJECT_TRIGGER", "OBJECT_POLICY", "OBJECT_RULE", "OBJECT_COLUMN"];

/** DROP and COMMENT name their relations by lists of words. The last word may be a part of the table. */
export function listedRelations({ type, node }: Visit): readonly SqlName[] {
  if (type !== "DropStmt" && type !== "CommentStmt") return [];
  const [kind, objects] = type === "DropStmt" ? [node.removeType, node.objects] : [node.objtype, [node.object]];
  const names = (objects ?? []).map((object) => nameParts(as("List", object)?.items));
  if (relations.includes(kind)) return names.map(toName);
  return partsOfTables.includes(kind) ? names.map((parts) => toName(parts.slice(0, -1))) : [];
}

export function definedRelations(visit: Visit): readonly SqlName[] {
  if (visit.type !== "RangeVar") return listedRelations(visit);
  const { parent, field, node } = visit;
  if (parent === null || ["fromClause", "larg", "rarg", "inhRelations", "constrrel"].includes(field)) return [];
  const isDefined =
    isDdlStatement(parent) || ["PartitionCmd", "VacuumRelation", "RefreshMatViewStmt"].includes(parent.type);
  return isDefined ? [relationName(node)] : [];
}

export const hasCascade = ({ node }: Visit): boolean => "behavior" in node && node.behavior === "DROP_CASCADE";

/** On tables that only the catalog can name, such as that of a dropped index, or those that use a domain. */
export function unnamedLockMode(visit: Visit): SqlLockMode | null {
  const { type, node } = visit;
  if (type === "GrantStmt" || type === "GrantRoleStmt") return null;
  if (hasCascade(visit) || (type === "DropStmt" && node.removeType === "OBJECT_INDEX")) return "ACCESS EXCLUSIVE";
  if (type === "DropOwnedStmt" || type === "ReassignOwnedStmt" || type === "AlterTableMoveAllStmt")
    return "ACCESS EXCLUSIVE";
  if (type === "AlterDomainStmt" || (type === "ReindexStmt" && node.kind === "REINDEX_OBJECT_INDEX")) return "SHARE";
  return type === "VacuumStmt" && node.rels === undefined ? "SHARE UPDATE EXCLUSIVE" : null;
}
