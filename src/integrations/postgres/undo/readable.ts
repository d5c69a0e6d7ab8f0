// Decides which columns of saved rows may be shown, by the reading login's rights and the configuration as they are now.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import type { TableShape } from "../../../core/sql/saved-rows.ts";
import type { Session } from "../port.ts";
import { readTablesByName, type Table } from "./catalog.ts";

/** No policy of row security can be asked about a row that is no longer there. A superuser's rights prove nothing. */
export async function listReadable(
  session: Session,
  shapes: readonly TableShape[],
  entry: DatabaseEntry,
): Promise<readonly (readonly string[])[]> {
  const isSuperuser = (await session.query("SHOW is_superuser")).rows[0]?.[0] !== "off";
  const tables = await readTablesByName(session, shapes);
  return shapes.map((shape) => {
    const table = tables.get(shape.name);
    return !table?.isPlain || table.hasRowSecurity || isSuperuser ? [] : chooseColumns(shape, table, entry);
  });
}

export function listHidden(now: Table, entry: DatabaseEntry): readonly string[] {
  return listHiddenColumns(entry)
    .filter(({ schema, table }) =>
      now.members.some((one) => one.name === table && (schema ?? one.schema) === one.schema),
    )
    .map(({ column }) => column);
}

function chooseColumns(saved: TableShape, now: Table, entry: DatabaseEntry): readonly string[] {
  const hidden = listHidden(now, entry);
  return saved.columns.flatMap(({ name, formerName = name, number, isGenerated }) => {
    // A generated column may be computed from a hidden one.
    const isHidden = hidden.includes(name) || hidden.includes(formerName) || (isGenerated && hidden.length > 0);
    const isGranted = now.columns.some(
      (column) => column.canSelect && column.name === name && column.number === number,
    );
    return isGranted && !isHidden ? name : [];
  });
}
