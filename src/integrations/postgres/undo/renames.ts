// Gives saved columns the names that they have now. A column keeps its number through a rename.

import type { ChangedTable, PresentTables } from "../../../core/sql/saved-rows.ts";
import type { Session } from "../port.ts";
import { readTablesByName, type Table } from "./catalog.ts";
import { listStamps } from "./obstacles.ts";

export async function followRenames(session: Session, saved: readonly ChangedTable[]): Promise<PresentTables> {
  const catalog = await readTablesByName(session, saved);
  const tables = saved.map((table) => withPresentNames(table, catalog.get(table.name)));
  return { tables, missing: tables.flatMap((table) => listMissing(table, catalog.get(table.name))) };
}

function withPresentNames(saved: ChangedTable, now: Table | undefined): ChangedTable {
  if (saved.id === undefined) return withoutStamps(saved, now);

  // In another table of that name, the same number may stand for other data.
  if (now === undefined || now.id !== saved.id) return saved;

  const columns = saved.columns.map((column) => {
    const name = now.columns.find(({ number }) => number === column.number)?.name ?? column.name;
    return name === column.name ? column : { ...column, name, formerName: column.name };
  });
  // Values are picked by name, so no column may take that of a dropped one.
  if (new Set(columns.map(({ name }) => name)).size < columns.length) return saved;

  const rename = (name: string) => columns.find(({ formerName }) => formerName === name)?.name ?? name;
  return {
    ...saved,
    columns,
    key: saved.key.map(rename),
    notRestored: saved.notRestored.map(rename),
    setColumns: saved.setColumns?.map(rename),
  };
}

/** For rows of an older release, the columns that the write set come from its SQL, which knows of no trigger. */
function withoutStamps(saved: ChangedTable, now: Table | undefined): ChangedTable {
  const stamps = listStamps(now);
  return { ...saved, setColumns: saved.setColumns?.filter((name) => !stamps.includes(name)) };
}

function listMissing(saved: ChangedTable, now: Table | undefined): readonly string[] {
  if (now === undefined) return [saved.name];

  return saved.columns
    .filter(({ name, number }) => !now.columns.some((column) => column.name === name && column.number === number))
    .map(({ name }) => `${saved.name}.${name}`);
}
