// Runs the approved read of a write's saved rows. It shows no more than the reading login could select.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { ReadOrder } from "../../../core/sql/database-reads.ts";
import type { SavedRowsRef } from "../../../core/sql/input.ts";
import type { SqlRow, SqlRows } from "../../../core/sql/output.ts";
import { type ChangedTable, listUpdatedColumns, pickColumns } from "../../../core/sql/saved-rows.ts";
import { mayBeWithoutSecrets, parseTableName } from "../../../core/sql/tables-without-secrets.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import type { RedactedOutput } from "../../../dispatch/api/output.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { redactSqlOutput } from "../output/save.ts";
import { readApprovedRows } from "./find.ts";

const textOid = 25;
const maxNames = 10;
const narrow = "An undo still restores all of them.";

interface ShownRows {
  readonly output: RedactedOutput;
  /** For the channel. */
  readonly outcome: {
    readonly kind: "reached";
    readonly message: string;
    readonly facts: { readonly hasWarning: false };
  };
}

export async function showSavedRows(
  deps: Deps,
  database: Database,
  { ref, order }: { readonly ref: SavedRowsRef; readonly order: ReadOrder },
): Promise<ShownRows | Refusal> {
  const saved = await readApprovedRows(deps, ref, database.entry);
  if (isRefusal(saved)) return saved;
  const readable = await (await database.undo()).listReadable(saved.tables);
  if (isRefusal(readable)) return readable;
  const { tables, withheld } = toResults(saved.tables, readable, { entry: database.entry, maxRows: order.maxRows });
  const output = await redactSqlOutput(
    { result: {}, tables, maxBytes: order.maxBytes },
    deps.ownSecretValues?.() ?? [],
  );
  const shown = tables.length === 0 ? "No saved row can be shown." : "Only the requester gets the saved rows.";
  const note = ` Hidden by the configuration, grants or row security: ${visible(formatList(withheld, maxNames))}.`;
  const message = withheld.length === 0 ? shown : shown + note;
  return (
    (await order.checkBeforeSend()) ?? { output, outcome: { kind: "reached", message, facts: { hasWarning: false } } }
  );
}

interface Shown {
  readonly entry: DatabaseEntry;
  readonly maxRows: number;
}

function toResults(
  saved: readonly ChangedTable[],
  readable: readonly (readonly string[])[],
  { entry, maxRows }: Shown,
) {
  const tables: SqlRows[] = [];
  const withheld: string[] = [];
  let room = maxRows;
  for (const [at, table] of saved.entries()) {
    const names = readable[at] ?? [];
    const others = table.columns.flatMap(({ name }) => (names.includes(name) ? [] : `${table.name}.${name}`));
    withheld.push(...(names.length === 0 ? [table.name] : others));
    if (names.length === 0) continue;
    const result = toResult(table, names, { entry, maxRows: room });
    tables.push(result);
    room -= result.rows.length;
  }
  return { tables, withheld };
}

/** A page has few columns, so the key and what changed come first. */
function toResult(table: ChangedTable, readable: readonly string[], { entry, maxRows }: Shown): SqlRows {
  const first = [...table.key, ...listUpdatedColumns(table).map(({ name }) => name)];
  const names = [...new Set([...first, ...readable])].filter((name) => readable.includes(name));
  const pick = pickColumns(table, names);
  const labelled = (label: string, row: SqlRow | null) => (row === null ? [] : [[label, ...pick(row)]]);
  const rows = table.rows.flatMap(({ before, after }) => [
    ...labelled(after === null ? "deleted" : "before", before),
    ...labelled(before === null ? "inserted" : "after", after),
  ]);
  // Rows are saved only of real tables, and under the name that the catalog gives them.
  const source = parseTableName(table.name);
  const isWithoutSecrets = source !== null && mayBeWithoutSecrets(entry, source);
  const columns = names.map((name) => ({
    name,
    isWithoutSecrets,
    typeOid: table.columns.find((one) => one.name === name)?.typeOid ?? textOid,
  }));
  return {
    columns: [{ name: `${table.name} row`, typeOid: textOid }, ...columns],
    rows: rows.slice(0, maxRows),
    cutBy: rows.length > maxRows ? "rows" : null,
    narrow,
  };
}
