// Finds the keys of settings that a statement asks for, by which their values are judged in its result.

import type { SqlRows } from "../../../core/sql/output.ts";
import { isNameColumn, namesSecret } from "../../../core/sql/secret-columns.ts";
import type { SqlContext } from "../../../core/sql/statements.ts";
import { as, ofType, type Visit } from "../statements/tree.ts";
import { listComparisons, listOutputs } from "../statements/value-flow.ts";

/** The keys that the statement asks for, as in `SELECT value FROM settings WHERE name = 'smtp_password'`. */
export function listSecretKeys(visits: readonly Visit[], values: SqlContext["values"]): readonly string[] {
  return listKeyComparisons(visits, values).map(([, key]) => key);
}

const listKeyComparisons = (visits: readonly Visit[], values: SqlContext["values"]) =>
  listComparisons(visits, values).filter(([column, text]) => isNameColumn(column) && namesSecret(text));

/** Whether each row has its own key beside its value. That says more than the keys or patterns of the condition. */
export function showsKeys(
  visits: readonly Visit[],
  values: SqlContext["values"],
  columns: SqlRows["columns"],
): boolean {
  const [table, ...otherTables] = ofType(visits, "RangeVar");
  const [query, ...otherQueries] = ofType(visits, "SelectStmt");
  if (table === undefined || query === undefined || otherTables.length + otherQueries.length > 0) return false;
  if (query !== visits[0] || table.node.alias?.colnames !== undefined) return false;

  const keepsNames = listOutputs(query).every(({ name, val }) => name === undefined && as("ColumnRef", val));
  const names = columns.map(({ name }) => name);
  return keepsNames && listKeyComparisons(visits, values).every(([column]) => names.includes(column));
}
