// Lets an admin accept an audit log that does not match its checkpoints, or a restore, by one line in a file.
import { hash } from "node:crypto";
import { readFile, rename } from "node:fs/promises";
import { acceptCommand } from "../core/files/accept-command.ts";
import type { Clock } from "../core/ports/clock.ts";
import { type LogLoss, restoreHint, type StoreRestore } from "../core/records/store-restore.ts";
import { readCopiedLine } from "../core/text/decode-text.ts";
import type { CheckpointStore } from "./checkpoint-store.ts";

export interface Acceptance {
  /** The instructions for the admin. */
  hint(why: string): string;
  /**
   * If the file names exactly this reason, or the restore that waits: sets the old checkpoints aside, and returns their
   * new location. Returns null if nobody accepted it.
   */
  take(why: string): Promise<string | null>;
  /** Accepts the restore that the file names. Call it only while the log matches its checkpoints. */
  takeRestore(): Promise<void>;
  /** Whether a restore is waiting to be accepted. */
  isRestoring(): boolean;
  /** Records lost entries as a restore. It is durable when it resolves; the same loss is recorded only once. */
  noticeLoss(loss: LogLoss): Promise<void>;
}

export interface AcceptableRestores {
  /** The restore that nobody has accepted yet, or null. */
  waiting(): StoreRestore | null;
  noticeLoss(loss: LogLoss): Promise<void>;
  accept(id: string, options: RestoreOptions): Promise<void>;
}

export interface RestoreOptions {
  readonly halts: boolean;
  readonly removesPasskeys?: boolean;
}

/** The value depends on the reason, so accepting one fork never accepts another. */
export const acceptanceValueFor = (why: string): string => hash("sha256", why, "hex").slice(0, 12);

export const acceptanceLine = (value: string, { halts = false, removesPasskeys = false } = {}): string =>
  `accept ${value}${halts ? " halted" : ""}${removesPasskeys ? " without-passkeys" : ""}`;

function optionsOf(line: string): RestoreOptions {
  const words = line.split(" ");
  return { halts: words.includes("halted"), removesPasskeys: words.includes("without-passkeys") };
}

interface AcceptanceFile {
  readonly file: string;
  readonly checkpointStore: CheckpointStore;
  readonly clock: Clock;
  readonly restores?: AcceptableRestores;
}

/** `file` is renamed to `.done` when it is used. */
export function fileAcceptance({ file, checkpointStore, clock, restores }: AcceptanceFile): Acceptance {
  const waitingRestore = (): StoreRestore | null => restores?.waiting() ?? null;
  const markDone = (): Promise<void> => rename(file, `${file}.done`);
  const acceptsValue = (line: string, value: string): boolean => line === acceptanceLine(value, optionsOf(line));
  /** A restore that was detected from the log alone is accepted with the log, although the reason has changed since. */
  let acceptedWithLog: string | null = null;
  return {
    hint(why) {
      const restore = waitingRestore();
      if (restore !== null) return restoreHint(restore);
      return `After a restore this is normal, otherwise it may be tampering. Admin: run countersign audit verify. To accept the log as it is, run \`${acceptCommand(`log ${acceptanceValueFor(why)}`)}\``;
    },
    async take(why) {
      const [line, restore] = [await readAcceptanceLine(file), waitingRestore()];
      const acceptsRestore = restore !== null && acceptsValue(line, restore.id);
      if (!acceptsRestore && !acceptsValue(line, acceptanceValueFor(why))) return null;
      const abandonedPath = await checkpointStore.abandon(clock.now());
      // The file stays until the restore is accepted too, so that a crash in between needs no second command.
      if (acceptsRestore || restore?.isDetected === true) acceptedWithLog = line;
      else await markDone();
      return abandonedPath;
    },
    async takeRestore() {
      const restore = waitingRestore();
      if (restore === null) return;
      const line = await readAcceptanceLine(file);
      if (!acceptsValue(line, restore.id) && line !== acceptedWithLog) return;
      await restores?.accept(restore.id, optionsOf(line));
      acceptedWithLog = null;
      await markDone();
    },
    isRestoring: () => waitingRestore() !== null,
    noticeLoss: async (loss) => restores?.noticeLoss(loss),
  };
}

/** Returns "" if there is no such file. */
export async function readAcceptanceLine(file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  });
  return bytes === null ? "" : readCopiedLine(bytes, file);
}
