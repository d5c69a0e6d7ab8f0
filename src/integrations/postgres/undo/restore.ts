// Guards an undo: before it, each row must be as the write left it, and after it, as the write found it.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import { type ChangedTable, countRows, pickColumns, type RowChange } from "../../../core/sql/saved-rows.ts";
import { counted } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Transaction } from "../write/transaction.ts";
import { findAltered } from "./catalog.ts";
import type { RowHooks } from "./hooks.ts";
import { readRows, rowId } from "./rows.ts";
import { buildUndo } from "./statement.ts";

/** The server then looks each saved row up by its key, in their order. */
const inSavedOrder = { enable_hashjoin: "off", enable_mergejoin: "off", enable_seqscan: "off" };

const refused = (message: string): RollbackCause => ({ kind: "refused", message: visible(message) });

export async function startRestoring(
  transaction: Transaction,
  tables: readonly ChangedTable[],
): Promise<RowHooks | RollbackCause> {
  const changed = await findDifferent(transaction, tables, "after");
  if (changed !== null) return refused(`Since the write, ${changed} changed again, so no row was restored.`);
  const altered = await findAltered(transaction.session, tables);
  if (altered !== null) return refused(altered);
  const undo = buildUndo(tables);
  const values = undo.bound.map((rows) => JSON.stringify(rows));
  return {
    kind: "hooks",
    // Notices are left unread, since they may quote saved values.
    send: (text, { withinMs }) =>
      transaction.queryAsLogin(text, { withinMs, ...(text === undo.text && { values, settings: inSavedOrder }) }),
    async finish({ total }) {
      const different = await findDifferent(transaction, tables, "before");
      if (different !== null) return refused(`A trigger or a cascade kept ${different} from being restored.`);
      const saved = countRows(tables);
      return total === saved
        ? null
        : refused(`It changed ${counted(total, "row")}, and not the ${saved} that were saved.`);
    },
  };
}

/** Locks the rows. Returns a phrase such as “2 rows of public.orders”, or null if all are as saved. */
async function findDifferent(
  transaction: Transaction,
  tables: readonly ChangedTable[],
  side: keyof RowChange,
): Promise<string | null> {
  for (const table of tables) {
    const bound = table.rows.map(({ before, after }) => before ?? after ?? []).map(pickColumns(table, table.key));
    const now = await readRows(transaction, table, { bound, lock: "FOR UPDATE OF t" });
    const skipped = side === "before" ? table.notRestored : [];
    const names = table.columns.flatMap(({ name, isGenerated }) => (isGenerated || skipped.includes(name) ? [] : name));
    const compared = pickColumns(table, names);
    const different = table.rows.filter(({ [side]: saved }, at) => {
      const found = now.get(rowId(bound[at] ?? null)) ?? null;
      return rowId(found && compared(found)) !== rowId(saved && compared(saved));
    });
    if (different.length > 0) return `${counted(different.length, "row")} of ${table.name}`;
  }
  await transaction.useCatalog();
  return null;
}
