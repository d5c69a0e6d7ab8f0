// Words what an undo may fail to restore, for the cards of the write and of its undo.

import { listMayDiffer, type TableShape } from "../../../../core/sql/saved-rows.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { visible } from "../../../../core/text/visible.ts";

const maxNames = 20;

const formatNames = (names: readonly string[]): string => visible(formatList(names.toSorted(), maxNames));

function listColumns(
  tables: readonly TableShape[],
  choose: (table: TableShape) => readonly string[],
): readonly string[] {
  return tables.flatMap((table) => choose(table).map((column) => `${table.name}.${column}`));
}

export function formatUnvalidated(constraints: readonly string[]): readonly string[] {
  if (constraints.length === 0) return [];
  return [
    `There is no undo if one of its old rows breaks a constraint that is NOT VALID: ${formatNames(constraints)}.`,
  ];
}

export function formatTriggerColumns(tables: readonly TableShape[]): readonly string[] {
  const mayDiffer = listColumns(tables, listMayDiffer);
  const generated = listColumns(tables, listMayFollow);
  const unreadable = listColumns(tables, listUnreadable);
  const setByWrite = listColumns(tables, listSetByBoth);

  const sentences: string[] = [];
  if (mayDiffer.length > 0)
    sentences.push(`A trigger may set these columns, which are then not restored: ${formatNames(mayDiffer)}.`);
  if (generated.length > 0) sentences.push(`These generated ones may then differ too: ${formatNames(generated)}.`);
  if (mayDiffer.length > unreadable.length) sentences.push("The undo's result names those that differ.");
  if (unreadable.length > 0)
    sentences.push(`The bot may not read ${formatNames(unreadable)}, so it can't compare that.`);
  if (setByWrite.length > 0)
    sentences.push(`The undo rolls back if a trigger overwrites what the write set: ${formatNames(setByWrite)}.`);
  return sentences;
}

function listMayFollow(table: TableShape): readonly string[] {
  if (listMayDiffer(table).length === 0) return [];
  return table.columns.filter(({ isGenerated }) => isGenerated).map(({ name }) => name);
}

const listUnreadable = (table: TableShape): readonly string[] =>
  listMayDiffer(table).filter((column) => !table.columns.some(({ name }) => name === column));

const listSetByBoth = ({ notRestored, setColumns = [] }: TableShape): readonly string[] =>
  notRestored.filter((column) => setColumns.includes(column));
