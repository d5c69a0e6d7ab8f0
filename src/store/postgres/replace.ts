// Replaces the tables of a PostgreSQL store in one transaction, and keeps the old ones.
import type { Client } from "pg";
import { BackupRefused } from "../backup/format.ts";
import type { Replacement, TableRow } from "../backup/restored-rows.ts";
import { schemaAfter, type TableShape } from "../backup/schema.ts";
import { migrations } from "../migrations/index.ts";
import type { Row } from "../worker-messages.ts";
import { beginWithMigrationLock, isBotRunning, migrationStatements } from "./migrate.ts";
import { insertRowsStatement, rowsPerInsert } from "./move.ts";
import { explainMissingRights } from "./open.ts";
import { replacedName } from "./replaced.ts";
import { command, send, sendOne } from "./send.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

type Options = Pick<PostgresOptions, "settings" | "name" | "local">;

/** Says where the old tables are now; null if there were none. A replica that starts meanwhile waits. */
export function replaceStoreOn(options: Options, { schema, rows, now }: Replacement): Promise<string | null> {
  const { address } = options.settings;
  return withOwnConnection(options, async (client) => {
    await beginWithMigrationLock(client);
    await send(client, [command("SET LOCAL synchronous_commit = on")]);
    const oldTables = await existingTables(client, address.where);
    // Check before taking the lock too, because the lock would block a running bot.
    if (oldTables.includes("leases")) await requireNoBot(client, address.where);
    if (oldTables.length > 0) await send(client, [command(`LOCK TABLE ${oldTables.join(", ")}`)]);
    if (oldTables.includes("leases")) await requireNoBot(client, address.where);
    const oldLocation = oldTables.length === 0 ? null : await setAside(client, oldTables, now);
    await send(client, [
      ...schema.migrations.flatMap((migration) => migrationStatements(migration, now)),
      // Migrations put first rows into some tables.
      ...schema.tables.map(({ name }) => command(`DELETE FROM ${name}`)),
    ]);
    for await (const batch of toBatches(rows)) await send(client, [insertRowsStatement(batch.table, batch.rows)]);
    await send(client, [command("COMMIT")]);
    return oldLocation;
  }).catch((error: unknown) => {
    throw explainMissingRights(error, address) ?? error;
  });
}

/** Lists only the bot's own tables, since the database may hold others. A damaged store may lack some. */
async function existingTables(client: Client, where: string): Promise<readonly string[]> {
  const known = migrations.map(({ name }) => name);
  const names = ["migrations", ...schemaAfter(known).tables.map(({ name }) => name)];
  const query = names.map((name) => ({ sql: "SELECT to_regclass(?)::text AS name", params: [name] }));
  const found = await send(client, query);
  const existing = names.filter((_, index) => typeof found[index]?.rows[0]?.name === "string");
  if (existing.length === 0) return existing;
  const applied = existing.includes("migrations") ? await sendOne(client, command("SELECT * FROM migrations")) : null;
  if (applied !== null && applied.rows.length > 0 && applied.rows.every(({ name }) => known.includes(String(name))))
    return existing;
  throw new BackupRefused(
    `The database ${where} has tables of a newer version of Countersign, or of another program.`,
    "Restore with that version, or into an empty database.",
  );
}

async function requireNoBot(client: Client, where: string): Promise<void> {
  if (!(await isBotRunning(client))) return;
  throw new BackupRefused(
    `A bot is running on the database ${where}.`,
    "Stop every replica first. One that was killed counts as running for twelve seconds.",
  );
}

/** A user who may not create schemas gets copies next to the new tables. */
async function setAside(client: Client, tables: readonly string[], now: number): Promise<string> {
  const name = replacedName(now);
  const query = command("SELECT has_database_privilege(current_database(), 'CREATE')::text AS may");
  if ((await sendOne(client, query)).rows[0]?.may === "true") {
    const moves = tables.map((table) => `ALTER TABLE ${table} SET SCHEMA ${name}`);
    await send(client, [`CREATE SCHEMA ${name}`, ...moves].map(command));
    return `the schema ${name}`;
  }
  const copies = tables.map((table) => `CREATE TABLE ${name}_${table} AS TABLE ${table}`);
  await send(client, [...copies, `DROP TABLE ${tables.join(", ")}`].map(command));
  return `the tables ${name}_*`;
}

/** Requests can be large, so a batch is limited by its text too. */
const maxBatchLength = 2 * 1024 * 1024;

interface Batch {
  readonly table: TableShape;
  readonly rows: Row[];
}

async function* toBatches(rows: AsyncIterable<TableRow>): AsyncGenerator<Batch> {
  let batch: Batch | null = null;
  let length = 0;
  for await (const { table, row } of rows) {
    if (batch === null || batch.table !== table || batch.rows.length === rowsPerInsert || length > maxBatchLength) {
      if (batch !== null) yield batch;
      batch = { table, rows: [] };
      length = 0;
    }
    batch.rows.push(row);
    for (const value of Object.values(row)) if (typeof value === "string") length += value.length;
  }
  if (batch !== null) yield batch;
}
