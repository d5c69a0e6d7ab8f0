// Reads the checkpoint directory in step with a log, and adds the checkpoints of a backup that it lacks.
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { checkpointFile, directoryCheckpointStore } from "../../audit/checkpoint-store.ts";
import { readOrCreateFile } from "../../core/files/read-or-create.ts";
import type { Backup } from "../../store/backup/format.ts";

/** The size that a note claims, unverified. Returns 0 if it names none, so that the note is checked and refused at once. */
export function claimedSize(note: string): number {
  return Number(/^.*\n([0-9]{1,15})\n/.exec(note)?.[1] ?? 0);
}

export interface CheckpointCursor {
  /** Whether a checkpoint of at most this size is next. */
  isDue(size: number): boolean;
  take(): Promise<string>;
}

export async function checkpointCursor(directory: string): Promise<CheckpointCursor> {
  const notes = directoryCheckpointStore(directory).all()[Symbol.asyncIterator]();
  const read = async () => {
    const { done, value } = await notes.next();
    return done === true ? { note: "", size: Number.POSITIVE_INFINITY } : { note: value, size: claimedSize(value) };
  };
  let next = await read();
  return {
    isDue: (size) => next.size <= size,
    async take() {
      const { note } = next;
      next = await read();
      return note;
    },
  };
}

export const lacksCheckpoint = (directory: string, note: string): boolean =>
  !existsSync(checkpointFile(directory, claimedSize(note)));

/** Adds the checkpoints of a verified backup, and returns how many it added. It never replaces a file. */
export async function addCheckpoints(directory: string, { header, items }: Backup): Promise<number> {
  // The newest comes first: if this is interrupted, it covers everything that the others do.
  let added = addIfMissing(directory, header.checkpoint);
  for await (const item of items) if (item.kind === "checkpoint") added += addIfMissing(directory, item.note);
  return added;
}

function addIfMissing(directory: string, note: string): 0 | 1 {
  if (!lacksCheckpoint(directory, note)) return 0;
  const file = checkpointFile(directory, claimedSize(note));
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  readOrCreateFile(file, { mode: 0o644, make: () => note });
  return 1;
}
