// Compares the rows of a table with its saved ones: before an undo with those after the write, and then with those before.

import type { SqlRow } from "../../../core/sql/output.ts";
import { type ChangedTable, listMayDiffer, pickColumns, type SavedColumn } from "../../../core/sql/saved-rows.ts";
import type { Transaction } from "../write/transaction.ts";
import { readRows, rowId } from "./rows.ts";

/** In the order of the saved rows. Null: no row has that key. */
export type PresentRows = readonly (SqlRow | null)[];

export async function readPresentRows(
  transaction: Transaction,
  table: ChangedTable,
  options: { readonly lock?: "FOR UPDATE OF t" } = {},
): Promise<PresentRows> {
  const bound = table.rows.map(({ before, after }) => before ?? after ?? []).map(pickColumns(table, table.key));
  const found = await readRows(transaction, table, { bound, ...options });
  return bound.map((key) => found.get(rowId(key)) ?? null);
}

function listDiffering({ columns }: ChangedTable, saved: SqlRow, present: SqlRow): readonly SavedColumn[] {
  return columns.filter((_, at) => saved[at] !== present[at]);
}

/**
 * Returns the indexes of the rows that have changed since the write. A column that the undo does not restore is ignored.
 * An inserted row is deleted with all its values, so there only `stamps` are, such as `updated_at`.
 */
export function findChanged(table: ChangedTable, present: PresentRows, stamps: readonly string[]): readonly number[] {
  const mayDiffer = listMayDiffer(table);

  return table.rows.flatMap(({ before, after }, at) => {
    const row = present[at] ?? null;
    if (after === null || row === null) return after === row ? [] : at;

    const ignored = before === null ? stamps : mayDiffer;
    const isSame = listDiffering(table, after, row).every(
      ({ name, isGenerated }) => isGenerated || ignored.includes(name),
    );
    return isSame ? [] : at;
  });
}

/** Counts the rows in which a column was ignored as not restored, and the undo has overwritten its later value after all. */
export function countOverwritten(table: ChangedTable, found: PresentRows, restored: PresentRows): number {
  const overwritten = table.rows.filter(({ before, after }, at) => {
    const earlier = found[at];
    const now = restored[at];
    if (!before || !after || !earlier || !now) return false;

    return table.columns.some(({ isGenerated }, column) => {
      const isLaterValue = earlier[column] !== after[column] && earlier[column] !== before[column];
      return !isGenerated && isLaterValue && now[column] === before[column];
    });
  });
  return overwritten.length;
}

interface Restored {
  /** Those that are missing, still there, or differ in a column that must be restored. */
  readonly wrongRows: number;
  readonly wrongColumns: readonly string[];
  /** The columns that differ, and may. */
  readonly notRestored: readonly string[];
}

export function compareRestored(table: ChangedTable, restored: PresentRows): Restored {
  const mayDiffer = listMayDiffer(table);
  const wrongColumns = new Set<string>();
  const notRestored = new Set<string>();
  let wrongRows = 0;

  for (const [at, { before }] of table.rows.entries()) {
    const row = restored[at] ?? null;
    if (before === null || row === null) {
      wrongRows += Number(before !== row);
      continue;
    }

    const differing = listDiffering(table, before, row);
    const isSetByTrigger = differing.some(({ name }) => mayDiffer.includes(name));
    const wrong = differing.filter(({ name, isGenerated }) =>
      isGenerated ? !isSetByTrigger : !mayDiffer.includes(name),
    );
    wrongRows += Number(wrong.length > 0);
    for (const column of differing) (wrong.includes(column) ? wrongColumns : notRestored).add(column.name);
  }

  return { wrongRows, wrongColumns: [...wrongColumns], notRestored: [...notRestored] };
}
