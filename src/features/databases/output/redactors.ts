// Chooses how each column of some rows is redacted: by its name, by the columns that it is made from, or by its row.

import { secretHint } from "../../../core/secrets/secret-names.ts";
import type { SqlRow, SqlRows } from "../../../core/sql/output.ts";
import {
  hasCardNumber,
  isCardColumn,
  isNameColumn,
  isValueColumn,
  namesSecret,
} from "../../../core/sql/secret-columns.ts";
import { isSecretUnderKey } from "../../../core/sql/setting-values.ts";
import { createRedactor, hiddenByName, isColumnClean, isPlainType } from "./cells.ts";

type Redactor = (value: string, row: SqlRow) => string;

/** null for a column that stays as it is. */
export type Redactors = readonly (Redactor | null)[];

export function chooseRedactors(
  { columns, rows }: Pick<SqlRows, "columns" | "rows">,
  ownSecrets: readonly string[],
): Redactors {
  return columns.map((column, at) => {
    const names = [...new Set([column.name, ...(column.sources ?? [])])];
    const byName = names
      .filter((name) => !isColumnClean({ ...column, name }, () => rows.map((row) => row[at]), ownSecrets))
      .map((name) => createRedactor({ name }, ownSecrets));
    const listKeys = keysOf(column, columns);
    const hasKeys = rows.some((row) => listKeys(row).length > 0);
    const hasCards = names.some(isCardColumn);
    if (byName.length === 0 && !hasKeys && !hasCards) return null;

    return (value, row) => {
      if (hasCards && hasCardNumber(value)) return "[redacted: card number]";
      if (hasKeys && listKeys(row).some((key) => isSecretUnderKey(key, value))) return hiddenByName;
      return byName.reduce((text, redact) => redact(text), value);
    };
  });
}

/** Gives the keys such as `smtp_password` under which the column's value stands: the row's, and the statement's. */
function keysOf(column: SqlRows["columns"][number], columns: SqlRows["columns"]): (row: SqlRow) => readonly string[] {
  if (column.isWithoutSecrets) return () => [];

  const asked = isPlainType(column) ? [] : (column.keys ?? []);
  if (!isValueColumn(column.name)) return () => asked;

  const nameColumns = columns.flatMap(({ name }, at) => (isNameColumn(name) ? at : []));
  return (row) => {
    const rowKeys = nameColumns.map((at) => row[at] ?? "");
    const own = rowKeys.filter((key) => secretHint.test(key) && namesSecret(key));

    // A key with spaces, such as `SMTP password`, is not judged by itself.
    const isJudgedByOwn = column.hasOwnKeys === true && !rowKeys.some((key) => /\s/.test(key));
    return isJudgedByOwn ? own : [...own, ...asked];
  };
}
