// The thread that makes a scheduled backup. SQLite is read without pauses, which on the main thread would delay votes.
import { parentPort, workerData } from "node:worker_threads";
import { databaseOptions } from "../../app/database.ts";
import { localClock } from "../../core/time/system-clock.ts";
import { checkBackupDirectory } from "./directory.ts";
import type { BackupOrder } from "./in-thread.ts";
import { deleteOldBackups, writeBackupToDirectory } from "./output.ts";
import { takeBackup } from "./take.ts";

async function backUp({ config, databaseUrl, directory, keep, now }: BackupOrder): Promise<string> {
  const problem = checkBackupDirectory(directory, config);
  if (problem !== null) throw new Error(problem);

  const options = databaseOptions(config, databaseUrl);
  const installation = { config, database: options === null ? null : { ...options, local: localClock } };
  const written = await writeBackupToDirectory(directory, (write) => takeBackup(installation, write, now));
  await deleteOldBackups(written, keep);
  return written.file;
}

parentPort?.postMessage(await backUp(workerData as BackupOrder));
