// Says why the changes of one table could not be undone, and which of its columns triggers set.

import { findSetColumns } from "../inspect/plain-triggers.ts";
import { findAssignments } from "../inspect/trigger-assignments.ts";
import type { Operation, Table, TableTrigger } from "./catalog.ts";

/** All that a write may do to a table, by its statements and their cascades. */
export interface TableWrite {
  readonly table: Table;
  readonly operations: Set<Operation>;
  readonly setColumns: Set<string>;
}

/** The bits of `tgtype`, from pg_trigger.h. */
const triggerEvents = { insert: 4, delete: 8, update: 16 } as const;
const beforeRow = 3;
const inverses = { insert: "delete", delete: "insert", update: "update" } as const;

export const changesChildren = (action: string): boolean => ["c", "n", "d"].includes(action);

/** A row that is deleted and inserted again is restored by an update, of any column. */
const mayReplace = ({ operations }: TableWrite): boolean => operations.has("insert") && operations.has("delete");

const listUndoOperations = (write: TableWrite): readonly Operation[] => [
  ...[...write.operations].map((operation) => inverses[operation]),
  ...(mayReplace(write) ? (["update"] as const) : []),
];

const listTriggers = ({ triggers }: Table, operations: readonly Operation[]): readonly TableTrigger[] =>
  triggers.filter(({ type }) => operations.some((operation) => (type & triggerEvents[operation]) !== 0));

/** If it misses a column, the undo finds that the row differs, and rolls back. */
function listAssigned({ source }: TableTrigger): readonly string[] {
  return findAssignments(source.replaceAll(/--.*/g, "")).map(({ column }) => column);
}

function listSetByTriggers(table: Table, operations: readonly Operation[]): readonly string[] {
  const withNewRow = operations.filter((operation) => operation !== "delete");
  const set = listTriggers(table, withNewRow)
    .filter(({ type }) => (type & beforeRow) === beforeRow)
    .flatMap((trigger) => findSetColumns(trigger) ?? listAssigned(trigger));
  return table.columns.map(({ name }) => name).filter((name) => set.includes(name));
}

export const listSetDuringUndo = (write: TableWrite): readonly string[] =>
  listSetByTriggers(write.table, listUndoOperations(write));

/** The columns that only record an update: a plain trigger sets them to the time, or counts them up. */
export function listStamps(table: Table | undefined): readonly string[] {
  const triggers = table === undefined ? [] : listTriggers(table, ["update"]);
  return triggers.flatMap((trigger) => findSetColumns(trigger) ?? []);
}

/**
 * A row that is deleted and inserted again gets all of its values from the write.
 * A stamp gets its value from the trigger, also where the statement sets it.
 */
export function listSetByWrite(write: TableWrite): readonly string[] {
  const { table, setColumns } = write;
  const stamps = listStamps(table);
  return table.columns
    .map(({ name }) => name)
    .filter((name) => (setColumns.has(name) || mayReplace(write)) && !stamps.includes(name));
}

/** Returns them if the write does nothing to the table but set columns that triggers overwrite. Otherwise null. */
export function findOnlyStamps(write: TableWrite): readonly string[] | null {
  const { table, operations, setColumns } = write;
  const onlyUpdates = [...operations].every((operation) => operation === "update");
  if (!onlyUpdates || listSetByWrite(write).length > 0) return null;
  return [...setColumns].map((column) => `${table.name}.${column}`);
}

/** An undo of an update tests a foreign key only if it sets its columns. */
export function listUnvalidated({ table, operations, setColumns }: TableWrite): readonly string[] {
  const tested = table.unvalidated.filter(({ isForeignKey, columns }) => {
    const isTestedByUpdate = !isForeignKey || columns.some((column) => setColumns.has(column));
    return operations.has("delete") || (operations.has("update") && isTestedByUpdate);
  });
  return tested.map(({ name }) => `${name} of ${table.name}`);
}

/** Returns a sentence, or null. */
export function findObstacle(write: TableWrite): string | null {
  const { table, operations } = write;
  const { name, key } = table;
  if (!table.isPlain) return `${name} is a view or a foreign table, or has rules or inheritance.`;
  if (key === null) return `${name} has no key: no primary key or unique NOT NULL columns that are checked at once.`;
  if (table.hasRowSecurity && !table.hasUniformPolicies)
    return `Row security on ${name} may hide rows that the writing login changes.`;
  const writer = listTriggers(table, [...operations, ...listUndoOperations(write)]).find(
    (trigger) => trigger.mayWrite && findSetColumns(trigger) === null,
  );
  if (writer !== undefined) return `The trigger ${writer.name} on ${name} may change other rows.`;
  const cascading = table.references.flatMap(({ onUpdate, referenced }) =>
    changesChildren(onUpdate) ? referenced : [],
  );
  const set = [...write.setColumns, ...listSetDuringUndo(write)];
  const changedKey = [...key, ...cascading].find((column) => set.includes(column));
  return changedKey === undefined ? findMissingRight(write, key) : `It may change the key ${name}.${changedKey}.`;
}

function findMissingRight(write: TableWrite, key: readonly string[]): string | null {
  const { table, operations, setColumns } = write;
  const stored = table.columns.filter(({ isGenerated }) => !isGenerated);
  const updated = stored.filter(({ name }) => setColumns.has(name) || (mayReplace(write) && !key.includes(name)));
  const needsWholeRows = operations.has("insert") || operations.has("delete");
  const needed = needsWholeRows ? stored : [...stored.filter(({ name }) => key.includes(name)), ...updated];
  const unreadable = needed.find(({ canSelect }) => !canSelect);
  if (unreadable !== undefined) return `The writing login may not read ${table.name}.${unreadable.name}.`;
  const identity = updated.find(({ isAlwaysIdentity }) => isAlwaysIdentity);
  if (identity !== undefined) return `No update can set the identity column ${table.name}.${identity.name} back.`;
  const byTriggers = listSetByTriggers(table, operations.has("update") ? ["update"] : []);
  const reset = [...updated, ...stored.filter(({ name, canSelect }) => canSelect && byTriggers.includes(name))];
  const lacking = [
    operations.has("insert") && !table.canDelete && "DELETE",
    operations.has("delete") && stored.some(({ canInsert }) => !canInsert) && "INSERT",
    // Locking a row takes this right too.
    (reset.some(({ canUpdate }) => !canUpdate) || stored.every(({ canUpdate }) => !canUpdate)) && "UPDATE",
  ].find((right) => right !== false);
  return lacking === undefined ? null : `The writing login lacks ${lacking} on ${table.name}.`;
}
