// Reads a PostgreSQL database without opening a store: the audit log's lines and any table's rows, page by page.

import type { Client } from "pg";
import type { StoredLine } from "../../core/ports/store.ts";
import type { AuditHead } from "../backend.ts";
import type { StoredTable } from "../offline.ts";
import type { Row, SqlValue } from "../worker-messages.ts";
import { command, send } from "./send.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

const pageRows = 1_000;
/** A chunk of a recording can have a megabyte. */
const pageChunks = 16;

type Options = Pick<PostgresOptions, "settings" | "name" | "local">;

/**
 * Yields the log's lines up to its end at the time of reading, so a pruning made meanwhile is included. Uses one
 * connection per page, so that a slow reader holds no transaction open.
 */
export async function* storedLinesOn(options: Options, from = 0): AsyncGenerator<string> {
  for (let after = from - 1; ;) {
    const page = await withOwnConnection(options, (client) => readPage(client, after));
    if (page.lines.length === 0) return;
    yield* page.lines;
    after = page.last;
  }
}

/** Like `storedPage`, for PostgreSQL. */
export async function storedPageOn(options: Options, afterSeq: number, limit: number): Promise<readonly StoredLine[]> {
  const page = { sql: "SELECT seq, line FROM audit WHERE seq > ? ORDER BY seq LIMIT ?", params: [afterSeq, limit] };
  const [read] = await withOwnConnection(options, (client) => send(client, [page]));
  return (read?.rows ?? []).map(({ seq, line }) => ({ seq: Number(seq), line: String(line) }));
}

/** Whether a bot has ever written into the database. */
export function hasLog(options: Options): Promise<boolean> {
  return withOwnConnection(options, async (client) => {
    const [found] = await send(client, [command("SELECT to_regclass('audit')::text AS name")]);
    return typeof found?.rows[0]?.name === "string";
  });
}

/** Like `storedHead`, for PostgreSQL. */
export async function storedHeadOn(options: Options): Promise<AuditHead | null> {
  const row = await withOwnConnection(options, (client) => findRow(client, "audit_head", headSql));
  return row === null || row.size === 0 ? null : { size: Number(row.size), hash: String(row.hash) };
}

const headSql = "SELECT size, hash FROM audit_head WHERE id = 1";

/** Like `storedFirstLine`, for PostgreSQL. */
export async function storedFirstLineOn(options: Options): Promise<string | null> {
  const sql = "SELECT line FROM audit WHERE seq = 0";
  const row = await withOwnConnection(options, (client) => findRow(client, "audit", sql));
  return row === null ? null : String(row.line);
}

/** Like `hasRequests`, for PostgreSQL. */
export async function hasRequestsOn(options: Options): Promise<boolean> {
  return (
    (await withOwnConnection(options, (client) => findRow(client, "requests", "SELECT id FROM requests LIMIT 1"))) !==
    null
  );
}

/** Whether the database's audit log contains that head. */
export async function holdsRecord(options: Options, { size, hash }: AuditHead): Promise<boolean> {
  const sql = "SELECT line FROM audit WHERE seq = ?";
  const row = await withOwnConnection(options, (client) => findRow(client, "audit", sql, [size - 1]));
  return String(row?.line).includes(`"hash":"${hash}"`);
}

/** Like `storedSetting`, for PostgreSQL. */
export async function storedSettingOn(options: Options, name: string): Promise<string | null> {
  const row = await withOwnConnection(options, (client) =>
    findRow(client, "settings", "SELECT value FROM settings WHERE name = ?", [name]),
  );
  return row === null ? null : String(row.value);
}

async function findRow(
  client: Client,
  table: string,
  sql: string,
  params: readonly SqlValue[] = [],
): Promise<Row | null> {
  const [found] = await send(client, [{ sql: "SELECT to_regclass(?)::text AS name", params: [table] }]);
  if (typeof found?.rows[0]?.name !== "string") return null;
  const [read] = await send(client, [{ sql, params }]);
  return read?.rows[0] ?? null;
}

interface PageOfLines {
  readonly lines: readonly string[];
  readonly last: number;
}

async function readPage(client: Client, after: number): Promise<PageOfLines> {
  const sql = "SELECT seq, line FROM audit WHERE seq > ? ORDER BY seq LIMIT ?";
  const [read] = await send(client, [{ sql, params: [after, pageRows] }]);
  const rows = read?.rows ?? [];
  return { lines: rows.map(({ line }) => String(line)), last: Number(rows.at(-1)?.seq ?? after) };
}

/** The log's lines as this connection's transaction sees them. */
export async function* readAuditLines(client: Client): AsyncGenerator<string> {
  const audit = { name: "audit", columns: ["line"], keys: ["seq"] };
  for await (const row of readTableRows(client, audit)) yield String(row.line);
}

/** Reads through a cursor of the current transaction, in the order of the table's key. */
export async function* readTableRows(
  client: Client,
  table: Pick<StoredTable, "name" | "columns" | "keys">,
): AsyncGenerator<Row> {
  const list = table.columns.map((column) => `"${column}"`).join(", ");
  const order = table.keys.map((key) => `"${key}"`).join(", ");
  const count = table.name === "recording_chunks" ? pageChunks : pageRows;
  await send(client, [command(`DECLARE reading CURSOR FOR SELECT ${list} FROM ${table.name} ORDER BY ${order}`)]);
  try {
    for (;;) {
      const [page] = await send(client, [command(`FETCH ${count} FROM reading`)]);
      if (page === undefined || page.rows.length === 0) return;
      yield* page.rows;
    }
  } finally {
    await send(client, [command("CLOSE reading")]);
  }
}
