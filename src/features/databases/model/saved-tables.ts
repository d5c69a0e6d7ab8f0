// Prepares saved rows for their use, and words why some of them can't be restored.

import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import {
  type ChangedTable,
  listUpdatedColumns,
  type PresentTables,
  type UndoBlocker,
} from "../../../core/sql/saved-rows.ts";

/** `text` is the SQL of their write, if the bot still has it. */
export async function toPresentTables(
  database: Database,
  saved: readonly ChangedTable[],
  { text, login }: { readonly text: string | undefined; readonly login: "read" | "write" },
): Promise<PresentTables | Refusal> {
  const tables = await withSetColumns(database, saved, text);
  return (await database.undo()).followRenames(tables, login);
}

/** Older releases did not save which columns a write set. Without its SQL, it counts as having set all that it changed. */
async function withSetColumns(
  database: Database,
  saved: readonly ChangedTable[],
  text: string | undefined,
): Promise<readonly ChangedTable[]> {
  if (saved.every(({ setColumns }) => setColumns !== undefined)) return saved;

  const statements = text === undefined ? null : await database.readStatements(text, { entry: database.entry });
  if (statements === null || isRefusal(statements))
    return saved.map((table) => ({ ...table, setColumns: listUpdatedColumns(table).map(({ name }) => name) }));

  const setColumns = statements.flatMap((statement) => statement.setColumns);
  return saved.map((table) => ({ ...table, setColumns }));
}

/** It follows “2 rows”, and holds no value. */
export function formatBlocker(blocker: UndoBlocker): string {
  switch (blocker.kind) {
    case "changed":
      return "changed again since the write";
    case "foreign-key":
      return `would break the foreign key ${blocker.constraint}`;
    case "check":
      return `would break the check ${blocker.constraint}`;
    case "unique":
      return `would break the unique index ${blocker.constraint}`;
  }
}
