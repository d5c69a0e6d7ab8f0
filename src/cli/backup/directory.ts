// Names and lists the backups in a directory. A name holds the backup's time and the id of its audit log.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { prunedLeaf } from "../../audit/entry.ts";
import { leafHash } from "../../audit/tree.ts";
import type { Config } from "../../core/config/config.ts";
import { isInside } from "../../core/files/paths.ts";

export interface ListedBackup {
  readonly file: string;
  readonly takenAt: number;
}

/** A log is identified by the leaf of its first entry, which neither a pruning nor a new key changes. */
export const parseLogId = (firstLine: string): string => (prunedLeaf(firstLine) ?? leafHash(firstLine)).toString("hex");

const namePattern = /^countersign-([0-9-]{10}T\d\d)-(\d\d)-([\d.]+Z)-([0-9a-f]{8})\.backup$/;

export function backupName(takenAt: number, logId: string): string {
  return `countersign-${new Date(takenAt).toISOString().replaceAll(":", "-")}-${logId.slice(0, 8)}.backup`;
}

/** Lists the backups of one audit log, the newest first. A directory that does not exist has none. */
export async function listBackups(directory: string, logId: string): Promise<readonly ListedBackup[]> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const backups = names.flatMap((name) => {
    const [, hour, minute, second, id] = namePattern.exec(name) ?? [];
    const takenAt = Date.parse(`${hour}:${minute}:${second}`);
    return id === logId.slice(0, 8) && !Number.isNaN(takenAt) ? [{ file: join(directory, name), takenAt }] : [];
  });
  return backups.toSorted((a, b) => b.takenAt - a.takenAt);
}

/** Says why the daily backups can't go to this directory, or returns null. */
export function checkBackupDirectory(
  directory: string,
  config: Pick<Config, "dataDirectory" | "audit">,
): string | null {
  if (isInside(directory, config.dataDirectory))
    return `${directory} is inside the data directory, so the backups would be lost with the store.`;
  if (isInside(directory, config.audit.checkpoints))
    return `${directory} is inside the checkpoints' directory, whose readers must not get the store's content.`;
  return null;
}
