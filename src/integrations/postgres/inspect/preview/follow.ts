// Notes what a statement changes for those after it. A kind that is not listed here may change anything.

import type { SqlName } from "../../../../core/sql/statements.ts";
import type { RangeVar, RenameStmt } from "../../statements/nodes.ts";
import { as, nameParts, relationName, type Visit } from "../../statements/tree.ts";
import { noteEnumValue } from "./enums.ts";
import { createdRelation, type Parsed } from "./missing.ts";
import { findTable, lookUp, nameKey, type Script } from "./script.ts";

/** They remove no dependency unnoticed. ALTER TABLE notes its own. */
const followed =
  /^(Create|CreateTableAs|CreateSeq|CreateEnum|CreateDomain|CreatePolicy|CreateStats|CompositeType|Index|Select|Comment|AlterEnum|AlterTable|Drop|Vacuum|Reindex|Cluster)Stmt$/;
const replacing = /^(View|CreateFunction|CreateTrig|Rule)Stmt$/;
const changingDependents = /^(Rename|AlterSeq|AlterPolicy|AlterDomain|AlterFunction)Stmt$/;
const changingRights = /^(Grant|GrantRole|AlterOwner|AlterDefaultPrivileges|CreateRole|AlterRole)Stmt$/;

/** They add objects whose names the bot does not know, and leave the tables as they are. */
const adding = /^(CreateExtension|CreateSchema|CreateRange|CreateForeignTable|ImportForeignSchema|Define)Stmt$/;

export function forgetAll(script: Script): void {
  script.unsure.add("names").add("columns").add("rights").add("dependents");
  forgetNewTables(script);
}

export function forgetNewTables({ tables }: Script): void {
  for (const [key, table] of tables) if (table === "new") tables.set(key, "unknown");
}

export const creationSchema = ({ path }: Script, { schema }: SqlName): string =>
  schema ?? path.find((one) => !one.startsWith("pg_")) ?? "";

export async function follow(script: Script, { statement, root, visits }: Parsed): Promise<void> {
  if (root.type === "CallStmt") forgetAll(script);
  if (statement.kind !== "ddl") return;
  for (const { node } of visits)
    for (const value of Object.values(node)) if (typeof value === "string") script.words.add(value);
  noteUnsure(script, root);
  const created = await findCreated(script, root);
  const mayExist = "replace" in root.node || "if_not_exists" in root.node;
  if (created !== null && !(mayExist && (await lookUp(script, created))))
    script.tables.set(
      nameKey(created.schema, created.name),
      mayExist && script.unsure.has("columns") ? "unknown" : "new",
    );
  if (root.type === "RenameStmt") await rename(script, root.node);
  if (root.type === "AlterEnumStmt") await noteEnumValue(script, root.node);
  if (root.type === "CreateEnumStmt") script.types.set(nameParts(root.node.typeName).at(-1) ?? "", "enum");
  if (root.type === "CreateDomainStmt") script.types.set(nameParts(root.node.domainname).at(-1) ?? "", "other");
}

function noteUnsure(script: Script, { type, node }: Visit): void {
  if (type === "RenameStmt" && /^OBJECT_(SCHEMA|ROLE)$/.test(node.renameType ?? "")) forgetAll(script);
  else if (adding.test(type)) script.unsure.add("names");
  else if (changingRights.test(type)) script.unsure.add("rights");
  else if (changingDependents.test(type) || (replacing.test(type) && "replace" in node))
    script.unsure.add("dependents");
  else if (!followed.test(type) && !replacing.test(type)) forgetAll(script);
}

/** The relation or named index that it creates. */
export async function findCreated(script: Script, root: Visit): Promise<{ schema: string; name: string } | null> {
  if (root.type === "IndexStmt" && root.node.idxname !== undefined) {
    const table = await lookUp(script, relationName(root.node.relation));
    return table && { schema: table.schema, name: root.node.idxname };
  }
  const created = relationName(createdRelation(root));
  return created.name === "" ? null : { ...created, schema: creationSchema(script, created) };
}

async function rename(script: Script, { renameType, relation, object, subname, newname = "" }: RenameStmt) {
  if (renameType === "OBJECT_TYPE" || renameType === "OBJECT_DOMAIN")
    script.types.set(newname, "other").set(nameParts(as("List", object)?.items).at(-1) ?? "", "other");
  if (relation === undefined) return;
  if (subname === undefined) return renameRelation(script, relation, newname);
  const table = renameType === "OBJECT_COLUMN" ? await findTable(script, relationName(relation)) : null;
  if (table !== null)
    table.columns = table.columns.map((one) => (one.name === subname ? { ...one, name: newname } : one));
}

async function renameRelation(script: Script, relation: RangeVar, name: string): Promise<void> {
  const found = await lookUp(script, relationName(relation));
  if (found === null) return;
  script.tables.set(nameKey(found.schema, relation.relname ?? ""), null).set(nameKey(found.schema, name), found.table);
}
