// Refuses, before the card, migrations that column grants would spoil: a copy, a detach, and the backfill of a new column.
// It goes by the names in the text. guard.ts checks them again in their transaction.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import { as, nameParts, ofType, relationName, type Visit } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";
import { listUsers } from "./exposure.ts";
import { type Catalog, formatOpen, isCopy, type Shown } from "./shown.ts";
import type { FindTable, Table } from "./tables.ts";

export function checkMigration(
  entry: DatabaseEntry,
  statements: readonly SqlStatement[],
  find: FindTable,
): Refusal | null {
  if (entry.owner === undefined || (entry.hiddenColumns ?? []).length === 0) return null;
  const refusals = statements.flatMap(
    (statement, at) => checkCopy(statement, find) ?? checkNewColumns(entry, statements.slice(at), find) ?? [],
  );
  return refusals[0] ?? null;
}

const partingCommands: readonly string[] = ["AT_DetachPartition", "AT_DropInherit"];

/** Only its family puts a partition on the list. */
export function findDetached({ text }: SqlStatement, { hidden, find }: Catalog): Shown | null {
  const visits = readNodes(text);
  if (!ofType(visits, "AlterTableCmd").some(({ node }) => partingCommands.includes(node.subtype ?? ""))) return null;

  const named = ofType(visits, "RangeVar").map(({ node }) => find(relationName(node))?.fullName);
  const toMend = hidden.exposures.filter(({ relation }) => named.includes(relation));
  return toMend.length === 0 ? null : { why: `detaches ${formatOpen(toMend)}`, toMend };
}

const listUnreadable = ({ columns }: Table): Table["columns"] => columns.filter(({ canRead }) => !canRead);

const listUsedNames = (visits: readonly Visit[]): readonly string[] =>
  ofType(visits, "ColumnRef").flatMap(({ node }) =>
    as("A_Star", node.fields?.at(-1)) === undefined ? nameParts(node.fields).slice(-1) : "*",
  );

/** The owner may read every column, and default privileges then grant all of the new table. */
function checkCopy(statement: SqlStatement, find: FindTable): Refusal | null {
  if (!isCopy(statement)) return null;
  const { text, reads, line } = statement;
  const visits = readNodes(text);
  const used = listUsedNames(visits);
  const rows = ofType(visits, "RangeVar").map(({ node }) => node.alias?.aliasname ?? node.relname);
  const takesAll = used.some((name) => name === "*" || rows.includes(name));
  const copied = reads
    .flatMap((name) => find(name) ?? [])
    .flatMap((table) =>
      listUnreadable(table).flatMap(({ name, quoted }) =>
        takesAll || used.includes(name) ? `${table.fullName}.${quoted}` : [],
      ),
    );
  if (copied.length === 0) return null;
  return refuse(
    "sql-refused",
    `The statement at line ${line} may copy ${visible(formatList(copied, 10))}, which the bot's logins could then read.`,
    "Name the other columns, without “*”.",
  );
}

/** A new column has no grant where its table has grants by column. */
function checkNewColumns(
  entry: DatabaseEntry,
  [statement, ...later]: readonly SqlStatement[],
  find: FindTable,
): Refusal | null {
  const [table] = statement?.defines.map(find) ?? [];
  if (statement?.command !== "ALTER TABLE" || table === undefined || listUnreadable(table).length === 0) return null;
  const added = ofType(readNodes(statement.text), "AlterTableCmd")
    .flatMap(({ node }) => (node.subtype === "AT_AddColumn" ? (as("ColumnDef", node.def)?.colname ?? []) : []))
    .filter((name) => !table.columns.some((column) => column.name === name));
  for (const { command, kind, hasHiddenCode, reads, writes, text, line } of later) {
    if (command === "GRANT" || hasHiddenCode) return null;
    const tables = [...reads, ...writes.map(({ relation }) => relation)].map(find);
    if (kind === "ddl" || tables.length === 0 || tables.some((one) => one !== table)) continue;
    const column = listUsedNames(readNodes(text)).find((name) => added.includes(name));
    if (column === undefined) continue;
    const users = listUsers(entry).join(", ");
    return refuse(
      "target-refuses",
      visible(
        `The statement at line ${line} would fail: ${table.fullName} has grants by column, and none for ${column}.`,
      ),
      visible(`Put this before it: GRANT SELECT ("${column}") ON ${table.fullName} TO ${users};`),
    );
  }
  return null;
}
