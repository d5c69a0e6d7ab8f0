// Notes what one statement locks, drops and rewrites, or finds why it must fail.

import { formatSqlName } from "../../../../core/sql/table-uses.ts";
import { as, relationName, type Visit } from "../../statements/tree.ts";
import { addWork, previewAlterTable, previewNewPartition } from "./alter-table.ts";
import { previewDrop } from "./drop.ts";
import { checkEnumValues } from "./enums.ts";
import { findCreated, follow } from "./follow.ts";
import { checkNames, isSurelyMissing, type Parsed } from "./missing.ts";
import { checkRights } from "./rights.ts";
import { addLock, type Failure, findTable, isCreated, listKeys, lookUp, type Script } from "./script.ts";

export async function previewStatement(script: Script, parsed: Parsed): Promise<Failure | null> {
  const { root } = parsed;
  const isSure = !script.unsure.has("names");
  if (isSure && (await isSkipped(script, root))) {
    if (root.type === "IndexStmt") await addNamedLocks(script, parsed);
    return null;
  }
  for (const check of isSure ? [checkNames, checkRights, checkEnumValues, checkTruncate] : []) {
    const failure = await check(script, parsed);
    if (failure !== null) return failure;
  }
  await addNamedLocks(script, parsed);
  const failure = await previewEffect(script, root);
  if (isSure && failure !== null) return failure;
  addUnnamed(script, parsed);
  await follow(script, parsed);
  return null;
}

/** By IF EXISTS or IF NOT EXISTS. */
async function isSkipped(script: Script, root: Visit): Promise<boolean> {
  if (root.type === "AlterTableStmt" && root.node.missing_ok) {
    const name = relationName(root.node.relation);
    return isSurelyMissing(script, name.name) && (await lookUp(script, name)) === null;
  }
  const created = "if_not_exists" in root.node ? await findCreated(script, root) : null;
  return created !== null && (await lookUp(script, created)) !== null;
}

async function previewEffect(script: Script, { type, node }: Visit): Promise<Failure | null> {
  if (type === "DropStmt") return previewDrop(script, node);
  if (type === "AlterTableStmt") return previewAlterTable(script, node);
  if (type === "IndexStmt" && node.relation?.inh) await addWork(script, node.relation, "scan");
  if (type === "ClusterStmt" || (type === "RefreshMatViewStmt" && !node.concurrent))
    await addWork(script, node.relation, "rewrite");
  if (type === "CreateStmt" && node.partbound !== undefined)
    previewNewPartition(script, await findTable(script, relationName(as("RangeVar", node.inhRelations?.[0]))));
  return null;
}

/** Nobody waits for a table that is new. Every query of a table waits for a locked index. */
async function addNamedLocks(script: Script, { statement }: Parsed): Promise<void> {
  for (const { relation, blocks, effect } of statement.locks) {
    if (relation === null || blocks === "ddl" || (await isCreated(script, relation))) continue;
    const table = await findTable(script, relation);
    if (table === null && !script.unsure.has("names")) continue;
    script.found.locks.push({ table: table?.indexOf ?? table?.name ?? formatSqlName(relation), blocks, effect });
  }
}

/** Says so where the catalog could not name all that the text leaves open. */
function addUnnamed(script: Script, { statement, root }: Parsed): void {
  const mode = statement.locks.find(({ relation }) => relation === null)?.mode;
  const isDrop = root.type === "DropStmt" || (root.type === "AlterTableStmt" && root.node.objtype !== "OBJECT_TYPE");
  const isFollowed = isDrop || root.type === "TruncateStmt" || root.type === "ReindexStmt";
  if (mode === undefined || (isFollowed && !script.unsure.has(statement.hasCascade ? "dependents" : "names"))) return;
  addLock(script, "whatever else it reaches", mode);
  script.found.isCascadeUnsure ||= statement.hasCascade;
}

async function checkTruncate(script: Script, { statement, root }: Parsed): Promise<Failure | null> {
  if (root.type !== "TruncateStmt" || statement.hasCascade || script.unsure.has("dependents")) return null;
  const tables = await Promise.all(statement.writes.map(({ relation }) => findTable(script, relation)));
  // The key may be that of a partition, which is emptied too.
  if (tables.some((table) => table?.kind === "p")) return null;
  const emptied = tables.flatMap((table) => (table === null ? [] : [table.name, ...table.heirs]));
  const keys = tables.flatMap((table) => listKeys(script, table));
  const key = keys.find(({ isIncoming, other }) => isIncoming && !emptied.includes(other));
  if (key === undefined) return null;
  return { why: `a foreign key of ${key.other} points to what it empties`, hint: "Use DELETE, or empty both tables." };
}
