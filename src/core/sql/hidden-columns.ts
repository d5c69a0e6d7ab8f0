// Reads the names under a database's `hiddenColumns`.

import type { DatabaseEntry } from "../config/databases.ts";

/** As the catalog spells it. */
export interface HiddenColumn {
  /** Null: a table of that name in any schema. */
  readonly schema: string | null;
  readonly table: string;
  readonly column: string;
}

const part = String.raw`([\p{L}_][\p{L}\p{N}_$]*|"(?:[^"\p{C}]|"")+")`;
const syntax = new RegExp(String.raw`^(?:${part}\.)?${part}\.${part}$`, "u");

/** The server folds only ASCII letters. */
const fold = (name: string): string =>
  name.startsWith('"')
    ? name.slice(1, -1).replaceAll('""', '"')
    : name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

/** Returns null unless the text is `[SCHEMA.]TABLE.COLUMN`, written as in SQL. */
export function parseHiddenColumn(text: string): HiddenColumn | null {
  const [, schema, table, column] = syntax.exec(text) ?? [];
  if (table === undefined || column === undefined) return null;
  return { schema: schema === undefined ? null : fold(schema), table: fold(table), column: fold(column) };
}

/** Each also holds for its table's partitions, children and parents. */
export function listHiddenColumns({ hiddenColumns = [] }: Pick<DatabaseEntry, "hiddenColumns">): HiddenColumn[] {
  return hiddenColumns.flatMap((text) => parseHiddenColumn(text) ?? []);
}
