// Estimates before the vote whether the rows of a write are too large to save. It runs none of the write's SQL, so it
// judges by other rows of the tables that it names. Only yes or no leaves this file.

import type { SqlInput } from "../../../core/sql/input.ts";
import { quoteName } from "../../../core/sql/quote-name.ts";
import { type ChangedTable, countChanges, savedRowLimits } from "../../../core/sql/saved-rows.ts";
import { planningMs } from "../inspect/explain.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { listSavedColumns, readTablesByName } from "./catalog.ts";

/** The write's own rows may be larger than the others. */
const cautiousBytes = savedRowLimits.maxBytes / 2;

/** The share of the table's files that `$2` rows take. */
const storedQuery = `SELECT sum(pg_table_size(oid))
    * least(1, $2::float8 / greatest(1, sum(greatest(reltuples, pg_stat_get_live_tuples(oid))))),
  bool_or(relrowsecurity)
FROM pg_class WHERE oid = $1::oid OR oid IN (SELECT relid FROM pg_partition_tree($1::oid))`;

/** Files are compressed, and saved rows are not. This stops at the first row with which they exceed `$1` bytes. */
function firstRowsQuery({ name, columns }: ChangedTable): string {
  const values = columns.map((column) => quoteName(column.name)).join(", ");
  const total = `sum(octet_length(concat(ROW(${values})))) OVER (ROWS UNBOUNDED PRECEDING)`;
  return `SELECT total FROM (SELECT ${total} AS total FROM ${name} LIMIT $2) totals WHERE total > $1 LIMIT 1`;
}

/** It needs a transaction with `search_path = pg_catalog`, and may leave it failed. */
export async function mayBeTooLarge(
  session: Session,
  changed: readonly ChangedTable[],
  sql: SqlInput,
): Promise<boolean> {
  try {
    await session.query(`SET LOCAL statement_timeout = ${planningMs}`);
    const storesValues = changed.some(({ rows }) => rows.some(({ after }) => after !== null));
    const tables = [...changed, ...(storesValues ? await readSources(session, sql) : [])];
    for (const table of tables) if (await isLarge(session, table, sql.maxRows ?? 0)) return true;
    return false;
  } catch (error) {
    if (error instanceof QueryError && error.kind === "server") return false;
    throw error;
  }
}

/** New values may come from the tables that it reads. A view could call anybody's code, and its tables are listed too. */
async function readSources(session: Session, { tables }: SqlInput): Promise<readonly ChangedTable[]> {
  const read = tables.filter(({ operation }) => operation === "select");
  return [...(await readTablesByName(session, read)).values()]
    .filter(({ isPlain }) => isPlain)
    .map((table) => ({ ...table, columns: listSavedColumns(table), key: [], notRestored: [], rows: [] }))
    .filter(({ columns }) => columns.length > 0);
}

async function isLarge(session: Session, table: ChangedTable, maxRows: number): Promise<boolean> {
  // An updated row is saved twice.
  const room = countChanges(table).updated > 0 ? cautiousBytes / 2 : cautiousBytes;

  const stored = await session.query(storedQuery, { values: [table.id, String(maxRows)] });
  const [bytes, hasRowSecurity] = stored.rows[0] ?? [];
  if (Number(bytes) > room) return true;

  // A policy could call anybody's code.
  if (hasRowSecurity !== "f") return false;

  const first = await session.query(firstRowsQuery(table), { values: [String(room), String(maxRows)] });
  return first.rows.length > 0;
}
