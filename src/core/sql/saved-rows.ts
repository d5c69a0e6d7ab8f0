// The rows that the bot saves before and after a write, and the part of a database's port that an undo needs.

import type { RequestId } from "../ids.ts";
import type { Refusal } from "../refusal.ts";
import type { BatchRest } from "./batch-rest.ts";
import type { SqlInput } from "./input.ts";
import type { SqlRow } from "./output.ts";
import type { SqlSession } from "./session.ts";
import type { SqlStatement } from "./statements.ts";

/** For one write. The bytes are those of all values, before and after. */
export const savedRowLimits = { maxRows: 10_000, maxBytes: 8 * 1024 * 1024 } as const;

export interface SavedColumn {
  readonly name: string;
  /** Its `attnum`, which tells it from a later column of the same name. */
  readonly number: number;
  /** As SQL. */
  readonly type: string;
  readonly typeOid: number;
  readonly isGenerated: boolean;
  /** Never stored: the name under which it was saved, if it has been renamed since. */
  readonly formerName?: string;
}

export interface TableShape {
  /** As SQL, with its schema. */
  readonly name: string;
  /** Its oid. Older releases saved none. */
  readonly id?: string;
  /** Those that the writing login may read. */
  readonly columns: readonly SavedColumn[];
  readonly key: readonly string[];
  /** The columns that a trigger may set during the undo. */
  readonly notRestored: readonly string[];
  /** The columns that the write sets, without those that a plain trigger overwrites. Older releases saved none. */
  readonly setColumns?: readonly string[] | undefined;
}

/** Null stands for a row that does not exist. The values are not redacted. */
export interface RowChange {
  readonly before: SqlRow | null;
  readonly after: SqlRow | null;
}

export interface ChangedTable extends TableShape {
  /** In the order of the write. Never empty. */
  readonly rows: readonly RowChange[];
}

export interface SavedRows {
  readonly request: RequestId;
  /** Of the database. */
  readonly url: string;
  readonly expiresAt: number;
  readonly tables: readonly ChangedTable[];
  /** Of a write in batches, which has no `tables`. It holds keys of rows, and so is kept as rows are. */
  readonly rest?: BatchRest;
}

/** `why` is a sentence that a channel may see. */
export type NoUndo = { readonly kind: "none"; readonly why: string };

export interface PossibleUndo {
  readonly kind: "possible";
  readonly tables: readonly TableShape[];
  /** The constraints that are NOT VALID, and may reject an old row. Each as `orders_user_fkey of public.orders`. */
  readonly unvalidated: readonly string[];
  /** If triggers overwrite all that the write sets: those columns, each as `public.orders.updated_at`. */
  readonly onlyStamps?: readonly string[];
  /** One stand-in row for each kind of change in each table, from which the undo's statement follows. */
  readonly standIns: readonly ChangedTable[];
}

export interface PresentTables {
  readonly tables: readonly ChangedTable[];
  /** The saved tables and columns that the bot does not find any more, such as `public.orders.note`. */
  readonly missing: readonly string[];
}

/** Why an undo would roll back. `rows` are indexes into the saved rows of the table. */
export type UndoBlocker = { readonly table: string; readonly rows: readonly number[] } & (
  | { readonly kind: "changed" }
  | { readonly kind: "foreign-key" | "check" | "unique"; readonly constraint: string }
);

export interface DatabaseUndo {
  /** Reads only the catalog. */
  forecast(sql: SqlInput, statements: readonly SqlStatement[]): Promise<PossibleUndo | NoUndo | Refusal>;
  /** Whether the writing login gets two sessions at once, as saving rows needs. */
  hasSecondSession(): Promise<boolean>;
  /** Whether the write's rows may have more bytes than are saved. False if it can't tell. */
  mayBeTooLarge(standIns: readonly ChangedTable[], sql: SqlInput): Promise<boolean>;
  /** Gives the saved columns their present names. The other functions take its tables. */
  followRenames(tables: readonly ChangedTable[], login: "read" | "write"): Promise<PresentTables | Refusal>;
  /** Reads what the reading login may see of the rows, with the settings of their write. Null if it can't tell. */
  findBlockers(tables: readonly ChangedTable[], session: SqlSession): Promise<readonly UndoBlocker[] | null>;
  /** The statement that restores the rows, with stand-ins for its values. It needs no connection. */
  statement(tables: readonly ChangedTable[]): Required<Pick<SqlInput, "text" | "values">>;
  /** Refuses if a table has other columns or another key now. */
  checkShapes(tables: readonly TableShape[]): Promise<Refusal | null>;
  /** For each table, the columns that the reading login may select from all of its rows. */
  listReadable(tables: readonly TableShape[]): Promise<readonly (readonly string[])[] | Refusal>;
}

/** What the write did to the table. */
export function countChanges({ name, rows }: ChangedTable) {
  const inserted = rows.filter(({ before }) => before === null).length;
  const deleted = rows.filter(({ after }) => after === null).length;
  return { table: name, inserted, updated: rows.length - inserted - deleted, deleted };
}

export const countRows = (tables: readonly ChangedTable[]): number =>
  tables.reduce((total, { rows }) => total + rows.length, 0);

/** Each as `public.orders.updated_at`. */
export const listNotRestored = (tables: readonly TableShape[]): readonly string[] =>
  tables.flatMap(({ name, notRestored }) => notRestored.map((column) => `${name}.${column}`)).toSorted();

/** The only columns that may differ after an undo. What the write itself set must be restored. */
export const listMayDiffer = ({ notRestored, setColumns = [] }: TableShape): readonly string[] =>
  notRestored.filter((column) => !setColumns.includes(column));

/** Those that differ in any updated row. */
export const listUpdatedColumns = ({ columns, rows }: ChangedTable): readonly SavedColumn[] =>
  columns.filter((_, at) => rows.some(({ before, after }) => before && after && before[at] !== after[at]));

/** Returns a function that takes the values of these columns from a row. */
export function pickColumns({ columns }: Pick<TableShape, "columns">, names: readonly string[]) {
  const indexes = names.map((wanted) => columns.findIndex(({ name }) => name === wanted));
  return (row: SqlRow): SqlRow => indexes.map((at) => row[at] ?? null);
}
