// Copies the SQLite store into an empty PostgreSQL database in one transaction, and verifies that both match.
import { createHash } from "node:crypto";
import type { Client } from "pg";
import { migrations } from "../migrations/index.ts";
import type { StoredTable } from "../offline.ts";
import type { Row, SqlValue, Statement } from "../worker-messages.ts";
import { applyMigrations, beginWithMigrationLock } from "./migrate.ts";
import { readAuditLines, readTableRows } from "./offline.ts";
import { command, send } from "./send.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

export interface Move {
  readonly tables: readonly StoredTable[];
  readonly now: number;
  /** Checks the copied audit log before the commit. Returning a reason aborts the move, and nothing is kept. */
  readonly check: (lines: AsyncIterable<string>) => Promise<string | null>;
}

export type Moved =
  | { readonly kind: "moved" | "was-moved"; readonly rows: ReadonlyMap<string, number> }
  | { readonly kind: "refused"; readonly why: string };

/** Rows of one statement: PostgreSQL takes at most 65,535 parameters. */
export const rowsPerInsert = 500;
/** The chunks of recordings are large. */
const bytesPerInsert = 2 * 1024 * 1024;

/** Other processes that migrate or start meanwhile wait. On a database error, this throws and keeps nothing. */
export function moveInto(options: Pick<PostgresOptions, "settings" | "name" | "local">, move: Move): Promise<Moved> {
  const { where } = options.settings.address;
  return withOwnConnection(options, async (client) => {
    // Only a database with rows of an earlier version needs a key, and those are not this store's.
    const loadKeys = () => Promise.reject(new Error(`The database ${where} holds other data: use an empty one.`));
    await applyMigrations(client, migrations, { now: move.now, loadKeys });
    await beginWithMigrationLock(client);
    const moved = await copyAndVerify(client, move, where);
    await send(client, [command(moved.kind === "moved" ? "COMMIT" : "ROLLBACK")]);
    return moved;
  });
}

async function copyAndVerify(client: Client, move: Move, where: string): Promise<Moved> {
  const used = await findNonEmptyTable(client, move.tables);
  if (used !== null) {
    const difference = await firstDifference(client, move.tables);
    if (difference === null) return { kind: "was-moved", rows: counts(move.tables) };
    return {
      kind: "refused",
      why: `The database ${where} is not empty (${used.rows} rows in ${used.table}) and holds other data than this store: use an empty one.`,
    };
  }
  for (const table of move.tables) await copy(client, table);
  const difference = await firstDifference(client, move.tables);
  if (difference !== null)
    return { kind: "refused", why: `The copy of ${difference} differs, so nothing was kept. Try again.` };
  const why = await move.check(readAuditLines(client));
  return why === null ? { kind: "moved", rows: counts(move.tables) } : { kind: "refused", why };
}

/** Conditions that skip the rows that migrations insert themselves. Those rows are replaced. */
const nonSeedConditions: Readonly<Record<string, string>> = {
  audit_head: "size <> 0",
  counters: "value <> 0",
  settings: "name <> 'requests-key'",
};

async function findNonEmptyTable(
  client: Client,
  tables: readonly StoredTable[],
): Promise<{ readonly table: string; readonly rows: number } | null> {
  for (const { name } of tables) {
    const where = nonSeedConditions[name] === undefined ? "" : ` WHERE ${nonSeedConditions[name]}`;
    const [result] = await send(client, [command(`SELECT COUNT(*) AS count FROM ${name}${where}`)]);
    const rows = Number(result?.rows[0]?.count);
    if (rows > 0) return { table: name, rows };
  }
  return null;
}

async function copy(client: Client, table: StoredTable): Promise<void> {
  await send(client, [command(`DELETE FROM ${table.name}`)]);
  let batch: Row[] = [];
  let bytes = 0;
  for (const row of table.rows()) {
    batch.push(row);
    for (const value of Object.values(row)) if (value instanceof Uint8Array) bytes += value.length;
    if (batch.length < rowsPerInsert && bytes < bytesPerInsert) continue;
    await send(client, [insertRowsStatement(table, batch)]);
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) await send(client, [insertRowsStatement(table, batch)]);
}

export function insertRowsStatement(
  { name, columns }: Pick<StoredTable, "name" | "columns">,
  rows: readonly Row[],
): Statement {
  const placeholders = `(${columns.map(() => "?").join(", ")})`;
  const list = columns.map((column) => `"${column}"`).join(", ");
  const params = rows.flatMap((row) => columns.map((column): SqlValue => row[column] ?? null));
  return {
    sql: `INSERT INTO ${name} (${list}) VALUES ${rows.map(() => placeholders).join(", ")}`,
    params,
    mustChange: rows.length,
  };
}

/** The first table whose rows are not the same in both, value by value; null when all are. */
async function firstDifference(client: Client, tables: readonly StoredTable[]): Promise<string | null> {
  for (const table of tables) {
    const source = digest(table);
    for (const row of table.rows()) if (isCopied(table, row)) source.take(row);
    const target = digest(table);
    for await (const row of readTableRows(client, table)) if (isCopied(table, row)) target.take(row);
    if (source.end() !== target.end()) return table.name;
  }
  return null;
}

/** The key's fingerprint is not compared: each store has its own, and one from an earlier version has none. */
function isCopied({ name }: StoredTable, row: Row): boolean {
  return name !== "settings" || row.name !== "requests-key";
}

function digest({ columns }: StoredTable): { take(row: Row): void; end(): string } {
  const hash = createHash("sha256");
  return {
    take: (row) => void hash.update(`${JSON.stringify(columns.map((column) => comparable(row[column])))}\n`),
    end: () => hash.digest("hex"),
  };
}

function comparable(value: SqlValue = null): Exclude<SqlValue, Uint8Array> {
  return value instanceof Uint8Array ? createHash("sha256").update(value).digest("hex") : value;
}

function counts(tables: readonly StoredTable[]): ReadonlyMap<string, number> {
  return new Map(tables.map((table) => [table.name, table.count()]));
}
