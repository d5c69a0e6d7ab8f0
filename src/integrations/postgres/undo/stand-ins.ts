// Makes up the changes that a write could save, so that its undo can be planned before the write has run.

import type { ChangedTable, RowChange, TableShape } from "../../../core/sql/saved-rows.ts";
import type { Operation } from "./catalog.ts";

export function toStandIn(shape: TableShape, operations: ReadonlySet<Operation>): ChangedTable {
  const { columns, key, notRestored, setColumns = [] } = shape;
  const mayChange = [...setColumns, ...notRestored].filter((name) => !key.includes(name));
  const row = columns.map(() => null);
  const updated = columns.map(({ name, isGenerated }) => (mayChange.includes(name) && !isGenerated ? "" : null));
  const mayUpdate = operations.has("update") || (operations.has("insert") && operations.has("delete"));

  const rows: RowChange[] = [];
  if (operations.has("insert")) rows.push({ before: null, after: row });
  if (mayUpdate && updated.includes("")) rows.push({ before: row, after: updated });
  if (operations.has("delete")) rows.push({ before: row, after: null });
  return { ...shape, rows };
}
