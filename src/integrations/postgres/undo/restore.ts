// Guards an undo: before it, each row must be as the write left it, and after it, as the write found it.

import { type SqlInput, sqlFindingsOf } from "../../../core/records/sql.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import { type ChangedTable, countRows } from "../../../core/sql/saved-rows.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { counted } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Transaction } from "../write/transaction.ts";
import { findAltered, readTablesByName } from "./catalog.ts";
import { compareRestored, countOverwritten, findChanged, type PresentRows, readPresentRows } from "./compare.ts";
import { listFailedCode } from "./failed-code.ts";
import type { RowHooks } from "./hooks.ts";
import { listStamps } from "./obstacles.ts";
import { buildUndo } from "./statement.ts";

/** The server then looks each saved row up by its key, in their order. */
const inSavedOrder = { enable_hashjoin: "off", enable_mergejoin: "off", enable_seqscan: "off" };
const maxNames = 20;

type RowsByTable = ReadonlyMap<ChangedTable, PresentRows>;

const refused = (message: string): RollbackCause => ({ kind: "refused", message: visible(message) });

const changedAgain = (rows: number, { name }: ChangedTable): RollbackCause =>
  refused(
    `Since the write, ${counted(rows, "row")} of ${name} changed again, so no row was restored. Its requester can see which with --saved-rows.`,
  );

export async function startRestoring(
  transaction: Transaction,
  tables: readonly ChangedTable[],
  sql: Partial<SqlInput> = {},
): Promise<RowHooks | RollbackCause> {
  const found = await lockRows(transaction, tables);
  const altered = await findAltered(transaction.session, tables);
  if (altered !== null) return refused(altered);

  const catalog = await readTablesByName(transaction.session, tables);
  for (const [table, present] of found) {
    const changed = findChanged(table, present, listStamps(catalog.get(table.name)));
    if (changed.length > 0) return changedAgain(changed.length, table);
  }

  const undo = buildUndo(tables);
  const values = undo.bound.map((rows) => JSON.stringify(rows));
  let caveats: readonly string[] = [];
  let raisedBy: readonly string[] = [];
  return {
    kind: "hooks",
    // Notices are left unread, since they may quote saved values.
    send: (text, { withinMs }) =>
      transaction
        .queryAsLogin(text, { withinMs, ...(text === undo.text && { values, settings: inSavedOrder }) })
        .catch((error: unknown) => {
          raisedBy = listFailedCode(error, sqlFindingsOf(sql).hiddenFunctions);
          throw error;
        }),
    explain: (cause) => (cause.kind === "error" && raisedBy.length > 0 ? { ...cause, raisedBy } : cause),
    async finish({ total }) {
      const restored = await lockRows(transaction, tables);
      caveats = warnOfNotRestored(restored);
      return findUnrestored(found, restored, sql) ?? findOtherRows(total, countRows(tables));
    },
    listCaveats: () => caveats,
  };
}

/** It leaves the transaction at `useCatalog`. */
async function lockRows(transaction: Transaction, tables: readonly ChangedTable[]): Promise<RowsByTable> {
  const rows = new Map<ChangedTable, PresentRows>();
  for (const table of tables) rows.set(table, await readPresentRows(transaction, table, { lock: "FOR UPDATE OF t" }));

  await transaction.useCatalog();
  return rows;
}

function findUnrestored(
  found: RowsByTable,
  restored: RowsByTable,
  { hiddenCode = [] }: Partial<SqlInput>,
): RollbackCause | null {
  const code = hiddenCode.length === 0 ? "" : ` The undo ran ${formatList(hiddenCode, maxNames)}.`;
  for (const [table, rows] of restored) {
    const { wrongRows, wrongColumns } = compareRestored(table, rows);
    const columns = wrongColumns.length === 0 ? "" : `, in ${formatList(wrongColumns, maxNames)}`;
    if (wrongRows > 0)
      return refused(
        `A trigger or a cascade kept ${counted(wrongRows, "row")} of ${table.name} from being restored${columns}.${code}`,
      );

    const overwritten = countOverwritten(table, found.get(table) ?? [], rows);
    if (overwritten > 0) return changedAgain(overwritten, table);
  }
  return null;
}

function findOtherRows(total: number, saved: number): RollbackCause | null {
  return total === saved ? null : refused(`It changed ${counted(total, "row")}, and not the ${saved} that were saved.`);
}

function warnOfNotRestored(restored: RowsByTable): readonly string[] {
  const names = [...restored].flatMap(([table, rows]) =>
    compareRestored(table, rows).notRestored.map((column) => `${table.name}.${column}`),
  );
  if (names.length === 0) return [];
  return [`Warning: not restored, and different from the saved rows: ${visible(formatList(names, maxNames))}.`];
}
