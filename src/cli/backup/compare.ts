// Verifies a backup, and compares its log with the checkpoints that an installation has already.
import { directoryCheckpointStore } from "../../audit/checkpoint-store.ts";
import type { Backup } from "../../store/backup/format.ts";
import { BackupCheck, type Checked } from "./check.ts";
import { checkpointCursor, claimedSize, lacks } from "./checkpoints.ts";

export interface Compared {
  readonly checked: Checked;
  /** An existing checkpoint is of other entries than the backup's, or of another key. */
  readonly conflicts: boolean;
  /** The backup has a checkpoint that the directory lacks. */
  readonly isLacking: boolean;
  /** The size of the largest existing checkpoint; 0 without any. */
  readonly signed: number;
}

export async function checkAndCompare({ header, items }: Backup, directory: string): Promise<Compared> {
  const check = new BackupCheck(header);
  const signed = claimedSize((await directoryCheckpointStore(directory).latest()) ?? "");
  const existing = await checkpointCursor(directory);
  let conflicts = false;
  let isLacking = lacks(directory, header.checkpoint);
  for await (const item of items) {
    await check.take(item);
    if (item.kind === "checkpoint") isLacking ||= lacks(directory, item.note);
    while (!conflicts && existing.isDue(check.entries)) conflicts = !check.matches(await existing.take());
  }
  return { checked: check.end(), conflicts, isLacking, signed };
}
