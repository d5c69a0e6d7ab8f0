// Checks whether the audit log continues the last checkpoint in the checkpoint store, and classifies a mismatch.
import { hash } from "node:crypto";
import type { Json } from "../core/json/json.ts";
import type { LogLoss } from "../core/records/store-restore.ts";
import { LogAlteredError } from "./block-tree.ts";
import { type Checkpoint, openCheckpoint } from "./checkpoint.ts";
import type { LogTree } from "./log-tree.ts";
import { openNote, type Signer } from "./note.ts";

export interface LogMismatch {
  readonly why: string;
  /**
   * `altered`: records were changed, and nobody can accept that. `another`: the checkpoints belong to a different log,
   * so accepting this one would give up the real one. `forked`: a person may accept the log as it is.
   */
  readonly kind: "altered" | "another" | "forked";
  /** Set if the log once held more records: a backup was restored, or a standby took over. */
  readonly loss?: LogLoss;
}

export interface ContinuityInput {
  readonly tree: LogTree["tree"];
  readonly signer: Signer;
  /** `NAME+ID` of the key that signed the log so far; null if nothing was signed. */
  readonly keyId: Json | null;
  /** The checkpoint store's last checkpoint. */
  readonly note: string | null;
  /** A restore is waiting to be accepted. Its backup may be older than the log's first checkpoint, or than its last key. */
  readonly isRestoring?: boolean;
}

/** Returns the checkpoint that the log continues, or the mismatch; null if nothing was signed yet. */
export async function findCheckpoint({
  tree,
  signer,
  keyId,
  note,
  isRestoring,
}: ContinuityInput): Promise<Checkpoint | null | LogMismatch> {
  const ownKeyId = `${signer.name}+${signer.id}`;
  if (keyId !== null && keyId !== ownKeyId) {
    const why = `the audit log was signed with key ${String(keyId)}, but the bot's key is ${ownKeyId}`;
    return keyMismatch(why, note, tree.size);
  }
  if (note === null)
    return keyId === null
      ? null
      : {
          kind: "forked",
          why: "checkpoints were signed, but the external checkpoint store (audit.checkpoints) is empty",
        };
  const opened = openCheckpoint(note, signer);
  if (opened.kind === "bad") {
    const isFromAnotherLog = keyId === null || openNote(note, signer).kind === "unsigned";
    const why = `the last checkpoint in the external checkpoint store is invalid: ${opened.why}`;
    if (isFromAnotherLog && isRestoring === true) return keyMismatch(why, note, tree.size);
    return { kind: isFromAnotherLog ? "another" : "forked", why };
  }
  const why = await describeFork(tree, opened.checkpoint);
  if (why === null) return opened.checkpoint;
  if (why instanceof LogAlteredError) return { kind: "altered", why: why.message };
  if ((keyId === null && isRestoring !== true) || tree.size === 0) return { kind: "another", why };
  return { kind: "forked", why, loss: toLoss(why, note, opened.checkpoint.size) };
}

const toLoss = (why: string, note: string, signed: number): LogLoss => ({ why, signed, key: hash("sha256", note) });

/** The bot's key can't verify the checkpoint, so its size is used only to make the refusal stricter. */
function keyMismatch(why: string, note: string | null, entries: number): LogMismatch {
  const size = Number(note?.split("\n")[1]);
  return { kind: "forked", why, ...(note !== null && size > entries && { loss: toLoss(why, note, size) }) };
}

export function isLogMismatch(found: Checkpoint | null | LogMismatch): found is LogMismatch {
  return found !== null && "why" in found;
}

async function describeFork(tree: LogTree["tree"], checkpoint: Checkpoint): Promise<string | LogAlteredError | null> {
  if (checkpoint.size > tree.size)
    return `the audit log is shorter than its last signed checkpoint (${checkpoint.size} entries)`;
  try {
    if ((await tree.rootAt(checkpoint.size)).equals(checkpoint.root)) return null;
    return `the first ${checkpoint.size} entries of the audit log differ from those in its last signed checkpoint`;
  } catch (error) {
    if (error instanceof LogAlteredError) return error;
    throw error;
  }
}
