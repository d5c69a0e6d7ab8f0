// The rows that the bot saves before and after a write, and the part of a database's port that an undo needs.

import type { RequestId } from "../ids.ts";
import type { Refusal } from "../refusal.ts";
import type { SqlInput } from "./input.ts";
import type { SqlRow } from "./output.ts";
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
}

export interface TableShape {
  /** As SQL, with its schema. */
  readonly name: string;
  /** Those that the writing login may read. */
  readonly columns: readonly SavedColumn[];
  readonly key: readonly string[];
  /** The columns that a trigger sets during the undo. */
  readonly notRestored: readonly string[];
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
}

/** `why` is a sentence that a channel may see. */
export type NoUndo = { readonly kind: "none"; readonly why: string };
type UndoForecast = NoUndo | { readonly kind: "possible"; readonly notRestored: readonly string[] };

export interface DatabaseUndo {
  /** Reads only the catalog. */
  forecast(sql: SqlInput, statements: readonly SqlStatement[]): Promise<UndoForecast | Refusal>;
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

/** Those that differ in any updated row. */
export const listUpdatedColumns = ({ columns, rows }: ChangedTable): readonly SavedColumn[] =>
  columns.filter((_, at) => rows.some(({ before, after }) => before && after && before[at] !== after[at]));

/** Returns a function that takes the values of these columns from a row. */
export function pickColumns({ columns }: Pick<TableShape, "columns">, names: readonly string[]) {
  const indexes = names.map((wanted) => columns.findIndex(({ name }) => name === wanted));
  return (row: SqlRow): SqlRow => indexes.map((at) => row[at] ?? null);
}
