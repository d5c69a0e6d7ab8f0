// Lets an admin accept an audit log that does not match its checkpoints, by writing one line to a file.
import { hash } from "node:crypto";
import { readFile, rename } from "node:fs/promises";
import type { Clock } from "../core/ports/clock.ts";
import { copiedLine } from "../core/text/decode-text.ts";
import type { CheckpointStore } from "./checkpoint-store.ts";

export interface Acceptance {
  /** The instructions for the admin. */
  hint(why: string): string;
  /**
   * If the file names exactly this reason: sets the old checkpoints aside, consumes the file, and returns their new
   * location. Returns null if nobody accepted it.
   */
  take(why: string): Promise<string | null>;
}

/** The line that the file must hold. It depends on the reason, so accepting one fork never accepts another. */
export function acceptanceLineFor(why: string): string {
  return `accept ${hash("sha256", why, "hex").slice(0, 12)}`;
}

/** Looks for `file`, which must hold the one line that the refusal's hint names; it is renamed to `.done` when used. */
export function fileAcceptance(of: {
  readonly file: string;
  readonly checkpointStore: CheckpointStore;
  readonly clock: Clock;
}): Acceptance {
  return {
    hint: (why) =>
      `After a restore this is normal, otherwise it may be tampering. Admin: run countersign audit verify. To accept the log as it is, write "${acceptanceLineFor(why)}" into ${of.file}`,
    async take(why) {
      const bytes = await readFile(of.file).catch((error: unknown) => {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
        throw error;
      });
      if (bytes === null || copiedLine(bytes, of.file) !== acceptanceLineFor(why)) return null;
      const aside = await of.checkpointStore.abandon(of.clock.now());
      await rename(of.file, `${of.file}.done`);
      return aside;
    },
  };
}
