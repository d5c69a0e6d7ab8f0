// The SQLite worker thread's loop: opens the database, runs messages in order, and replies to each.

import { chmodSync, closeSync, openSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import type { MessagePort } from "node:worker_threads";
import type { LRUCache } from "lru-cache";
import { free } from "../core/free-buffer.ts";
import { lruCache } from "../core/lru-cache.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { checkFreeSpace, classifyFailure, needsWrite } from "./faults.ts";
import { openUnlocked } from "./offline.ts";
import type {
  NumberedMessage,
  Row,
  Statement,
  StatementResult,
  WorkerReply,
  WorkerSettings,
} from "./worker-messages.ts";

interface Prepared {
  readonly statement: StatementSync;
  readonly gives: boolean;
}

interface Connection {
  readonly db: DatabaseSync;
  readonly prepared: LRUCache<string, Prepared>;
}

type Port = Pick<MessagePort, "on" | "postMessage" | "close">;

const maxPrepared = 300;

class Conflict extends Error {}
class NoSpace extends Error {}
class Stale extends Error {}

function openDatabase(file: string, settings: WorkerSettings): DatabaseSync {
  // The directory's lock keeps writers away.
  if (settings.isReadOnly === true) return openUnlocked(file);

  closeSync(openSync(file, "a", 0o600));
  chmodSync(file, 0o600);
  const db = new DatabaseSync(file, { timeout: settings.busyTimeoutMs, enableForeignKeyConstraints: true });
  db.exec(
    "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON; PRAGMA trusted_schema = OFF",
  );
  if (settings.maxPages !== null) db.exec(`PRAGMA max_page_count = ${settings.maxPages}`);
  return db;
}

/** `isInUse` holds a read lock for one query. This allows for a process that gets no CPU meanwhile. */
const waitForReadersMs = 5_000;

/** The lock is held as long as the process lives. The kernel releases it if the process is killed. */
export function lockDirectory(directory: string): DatabaseSync {
  const file = join(directory, "store.lock");
  closeSync(openSync(file, "a", 0o600));
  const db = new DatabaseSync(file, { timeout: 0 });
  // A journal file would need room on the disk. This reads the file, so it fails at once if the lock is held.
  db.exec("PRAGMA journal_mode = MEMORY");
  db.exec(`PRAGMA busy_timeout = ${waitForReadersMs}; BEGIN EXCLUSIVE`);
  return db;
}

function prepare(connection: Connection, sql: string): Prepared {
  const cached = connection.prepared.get(sql);
  if (cached !== undefined) return cached;
  const statement = connection.db.prepare(sql);
  const prepared = { statement, gives: statement.columns().length > 0 };
  connection.prepared.set(sql, prepared);
  return prepared;
}

function run(connection: Connection, { sql, params, mustChange }: Statement): StatementResult {
  const { statement, gives } = prepare(connection, sql);
  if (gives) {
    const rows = statement.all(...params) as Row[];
    return { rows, changes: rows.length };
  }
  const changes = Number(statement.run(...params).changes);
  // These are this thread's own copies, and it collects garbage rarely.
  for (const param of params) if (param instanceof Uint8Array) free(param);
  if (mustChange !== undefined && changes !== mustChange) {
    throw new Conflict(`${changes} rows changed instead of ${mustChange}: ${sql}`);
  }
  return { rows: [], changes };
}

function runMessage(
  connection: Connection,
  workerMessage: NumberedMessage,
  settings: WorkerSettings,
): readonly StatementResult[] {
  if (workerMessage.begin) begin(connection, settings);
  const results = workerMessage.statements.map((statement) => run(connection, statement));
  if (isStale(workerMessage, settings)) throw new Stale("given up");
  if (workerMessage.end === "commit") connection.db.exec("COMMIT");
  if (workerMessage.end === "rollback") rollBack(connection);
  return results;
}

/** In a read-only store, a transaction fails only at its first write. */
function begin({ db }: Connection, settings: WorkerSettings): void {
  if (settings.isReadOnly === true) {
    db.exec("BEGIN");
    return;
  }

  const spaceProblem = checkFreeSpace(statfsSync(settings.directory), settings);
  if (spaceProblem !== null) throw new NoSpace(spaceProblem);
  db.exec("BEGIN IMMEDIATE");
}

function isStale(workerMessage: NumberedMessage, settings: WorkerSettings): boolean {
  return Atomics.load(new Int32Array(settings.shared), 0) !== workerMessage.epoch;
}

function rollBack(connection: Connection): void {
  if (connection.db.isTransaction) connection.db.exec("ROLLBACK");
}

function classifyWorkerError(error: unknown, settings: WorkerSettings): ReturnType<typeof classifyFailure> {
  if (settings.isReadOnly === true && needsWrite(error)) return "read-only";
  if (error instanceof Conflict) return "conflict";
  if (error instanceof NoSpace) return "unavailable";
  return error instanceof Stale ? "stale" : classifyFailure(error);
}

function open(port: Port, settings: WorkerSettings): void {
  const lock = lockDirectory(settings.directory);
  const file = join(settings.directory, "store.db");
  const writer: Connection = { db: openDatabase(file, settings), prepared: lruCache(maxPrepared) };
  const reader: Connection = { db: openDatabase(file, settings), prepared: lruCache(maxPrepared) };
  const shared = new Int32Array(settings.shared);
  let epoch = 0;
  port.on("message", (workerMessage: NumberedMessage | "close") => {
    while (Atomics.load(shared, 1) !== 0) Atomics.wait(shared, 1, Atomics.load(shared, 1));
    if (workerMessage === "close") {
      for (const db of [reader.db, writer.db, lock]) db.close();
      port.close();
      return;
    }
    const connection = workerMessage.to === "writer" ? writer : reader;
    try {
      if (isStale(workerMessage, settings)) throw new Stale("given up");
      // A transaction left open by an earlier epoch was abandoned.
      if (workerMessage.epoch !== epoch) rollBack(writer);
      epoch = workerMessage.epoch;
      const results = runMessage(connection, workerMessage, settings);
      port.postMessage({ kind: "done", id: workerMessage.id, results } satisfies WorkerReply);
    } catch (error) {
      const why = classifyWorkerError(error, settings);
      let message = errorMessage(error);
      try {
        if (workerMessage.to === "writer") rollBack(writer);
      } catch (cause) {
        message = `${message}; and rolling back failed: ${String(cause)}`;
      }
      port.postMessage({ kind: "failed", id: workerMessage.id, why, message } satisfies WorkerReply);
    }
  });
  port.postMessage({ kind: "opened" } satisfies WorkerReply);
}

/** Runs until it is told to close, or has reported why it cannot open. Then it closes the port. */
export function serve(port: Port, settings: WorkerSettings): void {
  try {
    open(port, settings);
  } catch (error) {
    const message = errorMessage(error);
    const why = /database is locked/.test(message) ? "in-use" : "cannot-open";
    port.postMessage({ kind: "refused", why, message } satisfies WorkerReply);
    port.close();
  }
}
