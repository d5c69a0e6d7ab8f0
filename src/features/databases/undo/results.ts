// Lays saved rows out as the results of a read, with only their readable columns.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { SqlRow, SqlRows } from "../../../core/sql/output.ts";
import { type ChangedTable, listUpdatedColumns, pickColumns, type UndoBlocker } from "../../../core/sql/saved-rows.ts";
import { mayBeWithoutSecrets, parseTableName } from "../../../core/sql/tables-without-secrets.ts";
import { formatBlocker } from "../model/saved-tables.ts";

const textOid = 25;
const narrow = "An undo still covers all of them.";

interface Shown {
  readonly entry: DatabaseEntry;
  readonly maxRows: number;
  readonly blockers: readonly UndoBlocker[];
}

export function toResults(
  saved: readonly ChangedTable[],
  readable: readonly (readonly string[])[],
  shown: Shown,
): readonly SqlRows[] {
  const blocks = ({ name }: ChangedTable) => Number(shown.blockers.some(({ table }) => table === name));
  const results: SqlRows[] = [];
  let room = shown.maxRows;

  for (const table of saved.toSorted((one, other) => blocks(other) - blocks(one))) {
    const names = readable[saved.indexOf(table)] ?? [];
    if (names.length === 0) continue;

    const result = toResult(table, names, { ...shown, maxRows: room });
    results.push(result);
    room -= result.rows.length;
  }
  return results;
}

/** A page has few columns, so the key and what changed come first. */
function toResult(table: ChangedTable, readable: readonly string[], { entry, maxRows, blockers }: Shown): SqlRows {
  const first = [...table.key, ...listUpdatedColumns(table).map(({ name }) => name)];
  const names = [...new Set([...first, ...readable])].filter((name) => readable.includes(name));
  const rows = labelRows(table, names, blockers);

  // Rows are saved only of real tables, and under the name that the catalog gives them.
  const source = parseTableName(table.name);
  const isWithoutSecrets = source !== null && mayBeWithoutSecrets(entry, source);
  const columns = names.map((name) => {
    const { typeOid = textOid, formerName = name } = table.columns.find((one) => one.name === name) ?? {};
    return { name, isWithoutSecrets, typeOid, sources: [formerName] };
  });

  return {
    columns: [{ name: `${table.name} row`, typeOid: textOid }, ...columns],
    rows: rows.slice(0, maxRows),
    cutBy: rows.length > maxRows ? "rows" : null,
    narrow,
  };
}

/** Those that keep the undo from running come first, and say why. */
function labelRows(table: ChangedTable, names: readonly string[], blockers: readonly UndoBlocker[]): readonly SqlRow[] {
  const own = blockers.filter((blocker) => blocker.table === table.name);
  const reasons = new Map(own.flatMap((blocker) => blocker.rows.map((at) => [at, formatBlocker(blocker)] as const)));
  const ordered = [...table.rows.entries()].toSorted(
    ([one], [other]) => Number(reasons.has(other)) - Number(reasons.has(one)),
  );
  const pick = pickColumns(table, names);

  return ordered.flatMap(([at, { before, after }]) => {
    const reason = reasons.has(at) ? `, ${reasons.get(at)}` : "";
    const labelled = (label: string, row: SqlRow | null) => (row === null ? [] : [[label + reason, ...pick(row)]]);
    return [
      ...labelled(after === null ? "deleted" : "before", before),
      ...labelled(before === null ? "inserted" : "after", after),
    ];
  });
}
