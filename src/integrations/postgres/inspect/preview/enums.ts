// Finds the use of an enum's new value in the transaction that adds it, which the server refuses.

import type { AlterEnumStmt, InsertStmt, Node } from "../../statements/nodes.ts";
import { as, nameParts, ofType, relationName, type Visit } from "../../statements/tree.ts";
import { select } from "../catalog.ts";
import type { Parsed } from "./missing.ts";
import { type Failure, findColumn, findTable, findType, listColumns, type Script } from "./script.ts";

export async function noteEnumValue(script: Script, { typeName = [], oldVal, newVal = "" }: AlterEnumStmt) {
  // After a rename, the same word may stand for an old value.
  if (oldVal !== undefined) {
    script.enumValues.length = 0;
    script.types.set(nameParts(typeName).at(-1) ?? "", "other");
  }
  const { id } = await findType(script, { names: typeName });
  const query = "SELECT 1 AS found FROM pg_enum WHERE enumtypid = ANY ($1::oid[]) AND enumlabel = ANY ($2::name[])";
  if (id !== null && (await select(script.session, query, [id], [newVal])).length === 0)
    script.enumValues.push({ type: id, value: newVal });
}

export async function checkEnumValues(script: Script, parsed: Parsed): Promise<Failure | null> {
  for (const literal of ofType(parsed.visits, "A_Const")) {
    const added = script.enumValues.filter(({ value }) => value === literal.node.sval?.sval);
    const type = added.length === 0 ? null : await findTypeOf(script, literal, parsed);
    if (added.some((one) => one.type === type?.id))
      return {
        why: `it uses a new value of ${type?.text}, which must be committed first`,
        hint: "Request the ALTER TYPE alone, and then the rest.",
      };
  }
  return null;
}

/** Null unless a cast or a column of the statement's only table gives the type. */
async function findTypeOf(script: Script, literal: Visit<"A_Const">, { root, visits }: Parsed) {
  const { parent } = literal;
  const commands = ofType(visits, "AlterTableCmd");
  if (commands.some(({ node }) => node.missing_ok || node.subtype === "AT_AlterColumnType")) return null;
  if (parent?.type === "TypeCast") return findType(script, parent.node.typeName);
  if (parent?.type === "Constraint" && parent.parent?.type === "ColumnDef")
    return findType(script, parent.parent.node.typeName);
  const [only, ...others] = visits.filter(({ type }) => type.startsWith("Range") || type === "CommonTableExpr");
  if (only?.type !== "RangeVar" || others.length > 0) return null;
  const table = await findTable(script, relationName(only.node));
  const all = listColumns(script, table).map(({ name }) => name);
  const name = root.type === "InsertStmt" ? insertedColumn(root.node, literal, all) : columnBeside(literal);
  return findColumn(script, table, name)?.type ?? null;
}

function insertedColumn({ cols, selectStmt }: InsertStmt, literal: Visit, all: readonly string[]): string | undefined {
  const isLiteral = (item: Node) => as("A_Const", item) === literal.node;
  const rows = as("SelectStmt", selectStmt)?.valuesLists ?? [];
  const at = Math.max(-1, ...rows.map((row) => as("List", row)?.items?.findIndex(isLiteral) ?? -1));
  return cols === undefined ? all[at] : as("ResTarget", cols[at])?.name;
}

function columnBeside({ parent }: Visit): string | undefined {
  if (parent?.type === "AlterTableCmd") return parent.node.name;
  if (parent?.type === "ResTarget")
    return parent.field === "targetList" && parent.parent?.type === "UpdateStmt" ? parent.node.name : undefined;
  if (parent?.type === "List") return columnBeside(parent);
  if (parent?.type !== "A_Expr" || !/^[<=>]+$/.test(nameParts(parent.node.name).join())) return undefined;
  return nameParts(as("ColumnRef", parent.node.lexpr)?.fields).at(-1);
}
