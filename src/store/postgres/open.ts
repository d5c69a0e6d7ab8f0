// Opens the store on PostgreSQL: connects, checks and migrates it, with one writer and a pool of readers.

import pg from "pg";
import type { RandomBytes } from "../../core/ids.ts";
import type { Log } from "../../core/ports/log.ts";
import { type Store, StoreUnavailable } from "../../core/ports/store.ts";
import type { AuditHead } from "../backend.ts";
import { createDatabase } from "../dialect.ts";
import { loadStoreKeys } from "../key-fingerprint.ts";
import { formerRequestsKeys } from "../keys.ts";
import type { LoadKeys } from "../migrate.ts";
import { migrations } from "../migrations/index.ts";
import { type AuditLoss, createStore, type StoreOptions } from "../store-on.ts";
import type { Statement, StatementResult } from "../worker-messages.ts";
import type { Address } from "./address.ts";
import { type DatabaseClock, databaseTimeReader, startClock } from "./clock.ts";
import { createCommitLookUp } from "./commit-outcome.ts";
import { postgres } from "./dialect.ts";
import { toFault } from "./faults.ts";
import { inspectDatabase } from "./inspect.ts";
import { applyMigrations, type MigrationRun } from "./migrate.ts";
import { hasRequestsOn, holdsRecord, storedHeadOn } from "./offline.ts";
import { explainRefusal } from "./refusals.ts";
import { postgresSession, vacuumTablesIfDue } from "./rewrite-session.ts";
import type { AccessMode } from "./round.ts";
import { sendOne } from "./send.ts";
import type { PostgresSettings } from "./session.ts";
import { poolConfig } from "./settings.ts";
import { closeWithTimeout, type PostgresOptions, withOwnConnection } from "./single-connection.ts";
import { WriteQueue } from "./write-queue.ts";

export interface ConnectedDatabase {
  /** The database's time: the one that counts for every replica. */
  readonly clock: DatabaseClock;
  /** `host:port/database`. */
  readonly where: string;
  /** The head of its audit log, readable before opening; null if the log is empty. */
  head(): Promise<AuditHead | null>;
  /** Whether it holds any request. */
  hasRequests(): Promise<boolean>;
  /** Whether `head` was once the newest record of its log. */
  holds(head: AuditHead): Promise<boolean>;
  /** Migrates and opens. Throws when the keys of `directory` are not those that the database was written with. */
  open(options: OpenOnPostgres): Promise<Store>;
  /** Closing the opened store calls this too. Idempotent. */
  close(): Promise<void>;
}

interface OpenOnPostgres extends StoreOptions {
  /** Where the keys are: the same ones for every replica. */
  readonly directory: string;
  readonly random: RandomBytes;
}

/** Throws `StoreUnavailable` with a message for the admin. */
export async function connectDatabase(
  options: PostgresOptions,
  mode: AccessMode = "read-write",
): Promise<ConnectedDatabase> {
  const { settings, local, log } = options;
  const { fsync, ...facts } = await inspectDatabase(options);
  const refusal =
    mode === "read-only" ? explainRefusal({ ...facts, isReadOnly: false }, settings.address) : facts.refusal;
  if (refusal !== null) throw new StoreUnavailable(refusal);
  if (!fsync) log.warn("the database runs with fsync = off: a crash of its machine loses committed data");
  const reads = createPool(settings, { max: Math.max(1, settings.connections - 1), pipeline: false }, log);
  const clock = await startClock(databaseTimeReader(reads), local, log).catch(async (error: unknown) => {
    await closeWithTimeout(reads, local);
    throw toFault(error, settings.address.where);
  });
  let closing: Promise<void> | null = null;
  const close = (): Promise<void> => {
    closing ??= clock.close().then(() => closeWithTimeout(reads, local));
    return closing;
  };
  return {
    clock,
    close,
    where: settings.address.where,
    head: () => storedHeadOn(options),
    hasRequests: () => hasRequestsOn(options),
    holds: (head) => holdsRecord(options, head),
    open: (opening) => openPostgresStore(options, { ...opening, mode, reads, close }),
  };
}

function createPool(
  settings: PostgresSettings,
  input: { readonly max: number; readonly pipeline: boolean },
  log: Log,
): pg.Pool {
  const pool = new pg.Pool(poolConfig(settings, input));
  pool.on("connect", (client) => client.on("error", () => undefined));
  pool.on("error", (error) => log.debug("an idle connection to the database ended", { why: error.message }));
  return pool;
}

interface Opening extends OpenOnPostgres {
  readonly mode: AccessMode;
  readonly reads: pg.Pool;
  readonly close: () => Promise<void>;
}

async function openPostgresStore(
  options: PostgresOptions,
  { mode, reads, close, ...opening }: Opening,
): Promise<Store> {
  const { settings, local, log } = options;
  const { where } = settings.address;
  const loadKeys: LoadKeys = (session) => loadStoreKeys(session, { ...opening, log, isShared: true });
  const sealer = await withOwnConnection(options, async (client) => {
    if (mode === "read-write") await migrate(client, options, { now: opening.clock.now(), loadKeys });
    const keys = await loadKeys(postgresSession(client));
    if (mode === "read-write") await vacuumTablesIfDue(client, log);
    return keys;
  });
  const pool = createPool(settings, { max: 1, pipeline: true }, log);
  const lookUp = createCommitLookUp({ pool, clock: local, tries: 4, pauseMs: 500 });
  const wentBack = (loss: AuditLoss): void => opening.wentBack?.(loss);
  const writer = new WriteQueue({ pool, where, mode, log, lookUp, wentBack });
  const database = createDatabase((statement) => runRead(reads, statement, where), postgres);
  const end = async (): Promise<void> => {
    await closeWithTimeout(pool, local);
    await close();
  };
  // Space that is freed is overwritten by the server's own vacuum, in its own time.
  const overwrite = async (): Promise<void> => undefined;
  const formerKeys = (): readonly Uint8Array[] => formerRequestsKeys(opening.directory);
  return createStore({ writer, database, sealer, formerKeys, exclusive: false, overwrite, close: end }, opening);
}

async function migrate(client: pg.Client, { settings, log }: PostgresOptions, run: MigrationRun): Promise<void> {
  const done = await applyMigrations(client, migrations, run).catch((error: unknown) => {
    throw explainMissingRights(error, settings.address) ?? error;
  });
  for (const migration of done) log.info("the database was migrated", { migration });
}

async function runRead(pool: pg.Pool, statement: Statement, where: string): Promise<StatementResult> {
  let client: pg.PoolClient | null = null;
  try {
    client = await pool.connect();
    const result = await sendOne(client, statement);
    client.release();
    return result;
  } catch (error) {
    client?.release(true);
    throw toFault(error, where);
  }
}

/** Returns a readable error if the user may not create tables, or null for any other error. */
export function explainMissingRights(error: unknown, address: Pick<Address, "user" | "where">): Error | null {
  const code = typeof error === "object" && error !== null && "code" in error ? error.code : null;
  if (code !== "42501") return null;
  return new StoreUnavailable(
    `${address.user} has no permission to create tables in the database ${address.where}. Run: GRANT CREATE ON SCHEMA public TO ${address.user}`,
    { cause: error },
  );
}
