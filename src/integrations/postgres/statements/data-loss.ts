// Finds the data that DDL deletes without dropping a table by its name.

import type { DropStmt, Node } from "libpg-query";
import { anyCascadedColumn } from "../../../core/sql/preview.ts";
import { formatSqlName } from "../../../core/sql/table-uses.ts";
import { nameParts, relationName, type Visit } from "./tree.ts";

/** Each completes “It deletes all data of”. */
export function lostData({ type, node, parent }: Visit): readonly string[] {
  if (type === "DropStmt") return droppedWith(node);
  if (type === "DropOwnedStmt") return ["the tables that its roles own"];
  if (type !== "AlterTableCmd" || node.subtype !== "AT_DropColumn" || parent?.type !== "AlterTableStmt") return [];
  return [`column ${formatSqlName(relationName(parent.node.relation))}.${node.name}`];
}

/** CASCADE drops the columns that use one of these, also generated ones. */
const usedByColumns = /^OBJECT_(?:TYPE|DOMAIN|COLLATION|FUNCTION|ROUTINE|OPERATOR)$/;

function droppedWith({ removeType = "OBJECT_TABLE", objects = [], behavior }: DropStmt): readonly string[] {
  const hasCascade = behavior === "DROP_CASCADE";
  if (removeType === "OBJECT_EXTENSION") return names("extension", objects);
  if (removeType === "OBJECT_SCHEMA") return hasCascade ? names("schema", objects) : [];
  return hasCascade && usedByColumns.test(removeType) ? [anyCascadedColumn] : [];
}

const names = (kind: string, objects: readonly Node[]): readonly string[] =>
  nameParts(objects).map((name) => `${kind} ${name}`);
