// Opens the SQLite store of a data directory: one process, one file, and durable commits.

import { chmodSync, mkdirSync, statSync } from "node:fs";
import type { RandomBytes } from "../core/ids.ts";
import type { Log } from "../core/ports/log.ts";
import type { Store } from "../core/ports/store.ts";
import { createDatabase } from "./dialect.ts";
import { readFreeBytes } from "./faults.ts";
import { loadStoreKeys } from "./key-fingerprint.ts";
import { formerRequestsKeys } from "./keys.ts";
import { type LoadKeys, migrate, readApplied, requireKnownMigrations } from "./migrate.ts";
import { migrations } from "./migrations/index.ts";
import { hasRoomForRecordings, minFreeBytes, upgradeBytes } from "./room.ts";
import { sqliteSession, vacuumFile } from "./sqlite-session.ts";
import { type Backend, createStore, type StoreOptions } from "./store-on.ts";
import { vacuumIfDue } from "./vacuum.ts";
import { WorkerClient } from "./worker-client.ts";
import type { Statement, StatementResult } from "./worker-messages.ts";
import { Writer } from "./writer.ts";

export interface OpenStoreOptions extends StoreOptions {
  /** Created with mode 0700 if it is missing. */
  readonly directory: string;
  readonly random: RandomBytes;
  readonly log: Log;
  /** A disk that does not answer for this long counts as unavailable. Default 2,500. */
  readonly deadlineMs?: number;
  /** No transaction begins with less free space. Default 64 MiB. */
  readonly minFreeBytes?: number;
  /** Opens an existing store read-only, without migrating it. Each write throws `StoreUnavailable` with this cause. */
  readonly whyReadOnly?: (() => string) | undefined;
  /** For tests of a full disk: the most pages that the database may have. */
  readonly maxPages?: number;
  /** For tests of a hanging disk: receives a function that pauses and resumes the database's thread. */
  readonly onHangSwitch?: (hang: (on: boolean) => void) => void;
}

/**
 * Throws `StoreInUse` when another process has the directory open, `StoreUnavailable` when the file cannot be opened, and
 * an Error when a newer version wrote it, or its key is another one.
 */
export async function openStore(options: OpenStoreOptions): Promise<Store> {
  const { directory, clock, log, whyReadOnly } = options;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  try {
    chmodSync(directory, 0o700);
  } catch {
    // The kubelet gives a volume to the pod's group, and its root to the user root.
    const { uid, gid } = statSync(directory);
    const level = uid === 0 && process.getgroups?.().includes(gid) ? "info" : "warn";
    log[level]("data directory belongs to another user: its mode was not changed", { directory });
  }
  const worker = await WorkerClient.open({
    directory,
    log,
    deadlineMs: options.deadlineMs ?? 2_500,
    minFreeBytes: options.minFreeBytes ?? minFreeBytes,
    busyTimeoutMs: 1_000,
    maxPages: options.maxPages ?? null,
    whyReadOnly,
  });
  options.onHangSwitch?.((on) => worker.standStill(on));
  try {
    const loadKeys: LoadKeys = (session) => loadStoreKeys(session, { ...options, isShared: false });
    if (whyReadOnly === undefined) {
      const now = clock.now();
      await migrate(worker, migrations, { now, loadKeys, requireFreeSpace: () => requireFreeSpace(directory) });
    } else requireKnownMigrations(await readApplied(worker), migrations);
    const session = sqliteSession(worker);
    const sealer = await loadKeys(session);
    if (whyReadOnly === undefined) await vacuumIfDue(session.send, () => vacuumFile(session.send, directory), log);
    const database = createDatabase((statement) => runRead(worker, statement));
    const writer = new Writer(worker);
    const overwrite = (): Promise<void> => writer.overwrite();
    const room = { directory, minFreeBytes: options.minFreeBytes ?? minFreeBytes };
    const backend: Backend = {
      writer,
      database,
      sealer,
      formerKeys: () => formerRequestsKeys(directory),
      exclusive: true,
      overwrite,
      hasRoomForRecordings: () => hasRoomForRecordings(room, (statement) => runRead(worker, statement)),
      close: () => worker.close(),
    };
    return createStore(backend, options);
  } catch (error) {
    await worker.close();
    throw error;
  }
}

async function runRead(worker: WorkerClient, statement: Statement): Promise<StatementResult> {
  const [result] = await worker.send({ to: "reader", begin: false, end: "none", statements: [statement] });
  if (result === undefined) throw new Error("the database gave no result");
  return result;
}

const mib = 1024 * 1024;

/**
 * Checks before a migration that the disk has enough space to rewrite every table.
 * Throws if less space is free than the store takes now.
 */
export function requireFreeSpace(directory: string, freeBytes = readFreeBytes(directory)): void {
  const needed = upgradeBytes(directory);
  if (freeBytes >= needed) return;
  const inMib = (bytes: number): string => `${Math.ceil(bytes / mib)} MiB`;
  throw new Error(
    `The upgrade of the store needs ${inMib(needed)} of free space under ${directory}, but ${inMib(freeBytes)} are free. Nothing was changed. Free some space, then restart.`,
  );
}
