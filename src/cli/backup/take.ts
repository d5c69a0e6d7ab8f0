// Takes a backup: one snapshot of the store, with the checkpoints that cover it, verified while it is written.
import { join } from "node:path";
import { findBot } from "../../app/server/control-client.ts";
import { readVersion } from "../../app/version.ts";
import { directoryCheckpointStore } from "../../audit/checkpoint-store.ts";
import { loadVerifier } from "../../audit/files.ts";
import { formatVkey } from "../../audit/note.ts";
import type { Config } from "../../core/config/config.ts";
import { acceptCommand } from "../../core/files/accept-command.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { BackupRefused, backupBytes, type Header, type Item } from "../../store/backup/format.ts";
import { isBackedUp } from "../../store/backup/restored-rows.ts";
import { type Snapshot, withSnapshot } from "../../store/backup/snapshot.ts";
import { storedHead } from "../../store/offline.ts";
import { storedHeadOn } from "../../store/postgres/offline.ts";
import { withSnapshotOn } from "../../store/postgres/snapshot.ts";
import { checkStore } from "../check-store.ts";
import type { NamedDatabase } from "../database.ts";
import { BackupCheck, type CheckedBackup } from "./check.ts";
import { checkpointCursor, claimedSize } from "./checkpoints.ts";

export interface Installation {
  readonly config: Pick<Config, "dataDirectory" | "database" | "audit">;
  /** This is null if the store is a file in the data directory. */
  readonly database: NamedDatabase | null;
}

export const describeStore = ({ config, database }: Installation): string =>
  database === null ? config.dataDirectory : `the database ${database.settings.address.where}`;

export type WriteBytes = (bytes: AsyncIterable<Buffer>) => Promise<void>;

/** A log that does not verify is not backed up: the backup could not be restored, and would displace good ones. */
const unverifiedLogError = (why: string): BackupRefused =>
  new BackupRefused(
    `No backup was taken, because the audit log does not verify. ${why}`,
    `For the details: countersign audit verify. After a restore, accept it first: ${acceptCommand("")}`,
  );

export async function takeBackup(installation: Installation, write: WriteBytes, now?: number): Promise<CheckedBackup> {
  const { config, database } = installation;
  await requireStore(installation);
  const key = await readPublicKey(config.dataDirectory);
  await askForCheckpoint(config.dataDirectory);
  const checkpoints = directoryCheckpointStore(config.audit.checkpoints);
  // The snapshot must hold everything that was signed before it. A later signature may cover more than it holds.
  const checkpointBefore = await checkpoints.latest();
  const work = async (snapshot: Snapshot): Promise<CheckedBackup> => {
    const { size: entries, hash: head } = snapshot.head;
    const takenAt = now ?? systemClock.now();
    const checkpointAfter = await checkpoints.latest();
    const checkpoint =
      checkpointAfter !== null && claimedSize(checkpointAfter) <= entries ? checkpointAfter : checkpointBefore;
    if (checkpoint === null)
      throw unverifiedLogError(
        `${config.audit.checkpoints} has no checkpoint. A new bot signs its first within a minute.`,
      );
    const header = { program: readVersion(), takenAt, entries, head, key, checkpoint };
    const check = new BackupCheck(header, unverifiedLogError);
    const items = verifyItems(snapshotItems(snapshot, header, config.audit.checkpoints), check);
    await write(backupBytes({ header, schema: snapshot.schema, items }));
    return check.end();
  };
  return database === null ? withSnapshot(config.dataDirectory, work) : withSnapshotOn(database, work);
}

async function requireStore(installation: Installation): Promise<void> {
  const { config, database } = installation;
  const problem = await checkStore(config, database);
  if (problem !== null) throw new Error(problem);
  if ((await (database === null ? storedHead(config.dataDirectory) : storedHeadOn(database))) === null)
    throw new Error(`No store found in ${describeStore(installation)}: there is nothing to back up.`);
}

async function readPublicKey(directory: string): Promise<string> {
  const file = join(directory, "keys", "audit.vkey");
  const verifier = await loadVerifier(file);
  if (verifier === null) throw new Error(`${file} is missing, unreadable or not a public key. A backup needs it.`);
  return formatVkey(verifier);
}

/** Asks for a checkpoint, so that a signature covers the newest entries too. The backup continues if the bot does not answer. */
async function askForCheckpoint(directory: string): Promise<void> {
  await findBot(directory)
    .then((bot) => bot?.proving())
    .catch(() => undefined);
}

async function* snapshotItems(snapshot: Snapshot, header: Header, directory: string): AsyncGenerator<Item> {
  const cursor = await checkpointCursor(directory);
  const newest = claimedSize(header.checkpoint);
  for (const table of snapshot.schema.tables.filter(isBackedUp))
    for await (const row of snapshot.rows(table)) {
      yield { kind: "row", table, row };
      if (table.name !== "audit") continue;
      const size = Math.min(Number(row.seq) + 1, newest);
      while (cursor.isDue(size)) yield { kind: "checkpoint", note: await cursor.take() };
    }
}

/** Throws before its end, so that a stream with a bad log gets no checksum. */
async function* verifyItems(items: AsyncIterable<Item>, check: BackupCheck): AsyncGenerator<Item> {
  for await (const item of items) {
    await check.take(item);
    yield item;
  }
  check.end();
}
