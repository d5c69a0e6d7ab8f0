// Says what ALTER TABLE drops, rewrites, scans and locks.

import type { TableWork } from "../../../../core/sql/preview.ts";
import { formatSqlName } from "../../../../core/sql/table-uses.ts";
import type { AlterTableCmd, AlterTableStmt, RangeVar } from "../../statements/nodes.ts";
import { as, relationName } from "../../statements/tree.ts";
import { type Altered, addColumn, changeType } from "./columns.ts";
import { checkColumnIsFree } from "./dependents.ts";
import { previewDropPart } from "./drop.ts";
import { forgetNewTables } from "./follow.ts";
import {
  addLock,
  type Failure,
  findColumn,
  findTable,
  isCreated,
  listKeys,
  lookUp,
  objectKey,
  type Script,
} from "./script.ts";
import type { Table } from "./tables.ts";

const keepsDependents = /^AT_((Add|Drop)(Column|Constraint)|(Set|Drop)NotNull|ValidateConstraint|ChangeOwner)$/;
const reachesHeirs = /^AT_(AddColumn|(Set|Drop)NotNull|AlterColumnType|ColumnDefault)$/;

const isDrop = ({ subtype }: AlterTableCmd): boolean => subtype === "AT_DropColumn" || subtype === "AT_DropConstraint";

/** The server drops first, wherever that stands in the statement. */
const runsFirst = ({ subtype = "AT_AddColumn", def }: AlterTableCmd): boolean =>
  subtype.startsWith("AT_Drop") || (subtype === "AT_ColumnDefault" && def === undefined);

export async function previewAlterTable(
  script: Script,
  { relation, cmds = [] }: AlterTableStmt,
): Promise<Failure | null> {
  const commands = cmds.flatMap((node) => as("AlterTableCmd", node) ?? []);
  if (
    commands.some(({ subtype }) => subtype === "AT_DropColumn" || (relation?.inh && reachesHeirs.test(subtype ?? "")))
  )
    for (const heir of (await findTable(script, relationName(relation)))?.heirs ?? [])
      addLock(script, heir, "ACCESS EXCLUSIVE");
  for (const command of commands.toSorted((a, b) => Number(runsFirst(b)) - Number(runsFirst(a)))) {
    const failure = await (isDrop(command) ? previewDropPart : previewCommand)(script, relation, command);
    if (failure !== null && !script.unsure.has("names")) return failure;
    noteUnsure(script, command);
  }
  return null;
}

function noteUnsure(script: Script, { subtype, def }: AlterTableCmd): void {
  const { unsure } = script;
  if (!keepsDependents.test(subtype ?? "") || as("Constraint", def)?.indexname) unsure.add("dependents");
  if (/^AT_(?:ChangeOwner|DisableRowSecurity|NoForceRowSecurity)$/.test(subtype ?? "")) unsure.add("rights");
  // A new table may now have old rows below it.
  if (subtype === "AT_AttachPartition" || subtype === "AT_AddInherit") forgetNewTables(script);
}

async function previewCommand(script: Script, relation: RangeVar | undefined, command: AlterTableCmd) {
  const { subtype, def, missing_ok } = command;
  const named = relationName(relation);
  const table = await findTable(script, named);
  if (subtype === "AT_AttachPartition") {
    previewNewPartition(script, table);
    await addWork(script, as("PartitionCmd", def)?.name, "may-scan");
  }
  if (subtype === "AT_DetachPartition")
    for (const { other, isIncoming } of listKeys(script, table))
      addLock(script, other, isIncoming ? "ACCESS EXCLUSIVE" : "SHARE ROW EXCLUSIVE");
  if ((await lookUp(script, named))?.table === "new") return null;
  const altered = { name: table?.name ?? formatSqlName(named), table };
  const column = findColumn(script, table, command.name ?? as("ColumnDef", def)?.colname);
  if (subtype === "AT_AddColumn" && column !== undefined && !script.unsure.has("columns")) {
    if (missing_ok) return null;
    if (column.number !== undefined && !script.unsure.has("dependents"))
      return { why: `${altered.name} already has a column ${column.name}`, hint: "Check whether this has run before." };
  }
  await addWork(script, relation, await findWork(script, altered, command));
  if (subtype !== "AT_AlterColumnType" || table === null || column?.number === undefined) return null;
  return checkColumnIsFree(script, objectKey("pg_class", table.id, column.number));
}

async function findWork(script: Script, altered: Altered, command: AlterTableCmd): Promise<TableWork | null> {
  const { subtype, name, def } = command;
  const { table } = altered;
  switch (subtype) {
    case "AT_AlterColumnType":
      return changeType(script, altered, command);
    case "AT_AddColumn":
      return addColumn(script, altered, as("ColumnDef", def) ?? {});
    case "AT_SetNotNull": {
      const column = findColumn(script, table, name);
      return column?.isNotNull ? null : column?.isChecked ? "may-scan" : "scan";
    }
    case "AT_AddConstraint": {
      const { skip_validation, indexname, contype } = as("Constraint", def) ?? {};
      if (indexname !== undefined) return contype === "CONSTR_PRIMARY" ? "may-scan" : null;
      return skip_validation ? null : "scan";
    }
    case "AT_ValidateConstraint":
      return "may-scan";
    case "AT_SetLogged":
    case "AT_SetUnLogged":
      return table?.kind === "p" || table?.isLogged === (subtype === "AT_SetLogged") ? null : "rewrite";
    default:
      return /^AT_Set(TableSpace|AccessMethod|Expression)$/.test(subtype ?? "") ? "may-rewrite" : null;
  }
}

/** Leaves out what holds no rows, or none from before the script. */
export async function addWork(script: Script, relation: RangeVar | undefined, kind: TableWork | null): Promise<void> {
  const named = relationName(relation);
  if (kind === null || relation === undefined || (await isCreated(script, named))) return;
  const table = await findTable(script, named);
  if ("rpm".includes(table?.kind ?? "r")) script.found.work.push({ table: table?.name ?? formatSqlName(named), kind });
}

/** A partition gets its table's foreign keys, and the default partition must hold none of its rows. */
export function previewNewPartition(script: Script, parent: Table | null): void {
  for (const { other } of listKeys(script, parent)) addLock(script, other, "SHARE ROW EXCLUSIVE");
  if (!parent?.defaultPartition) return;
  addLock(script, parent.defaultPartition, "ACCESS EXCLUSIVE");
  script.found.work.push({ table: parent.defaultPartition, kind: "may-scan" });
}
