// Ends a shell in the store, together with the audit event that has its recording's hash.

import type { Tx } from "../../../core/ports/store.ts";
import type { RecordingFile } from "../../../core/records/recording.ts";
import type { ShellEndCause } from "../../../core/records/shell.ts";
import { appendAudit } from "../../../dispatch/api/audit.ts";
import type { RecordingDeps } from "./deps.ts";
import { recordingEvent } from "./events.ts";
import { measureFile } from "./read.ts";

export interface ShellEnd {
  readonly cause: ShellEndCause;
  readonly exitCode: number | null;
}

interface Closing extends ShellEnd {
  readonly file: RecordingFile | null;
  /** The file has all the output that the bot got. */
  readonly isComplete: boolean;
}

/** Of several processes that close a shell, the first one counts. */
export async function closeRecording(deps: RecordingDeps, id: string, closing: Closing): Promise<void> {
  const { cause, exitCode, file, isComplete } = closing;

  await deps.store.transact(async (tx) => {
    await stopAppending(tx, id);
    const shell = await tx.shells.get(id);
    if (shell === null || shell.state === "ended") return;

    await tx.shells.put({ ...shell, state: "ended", end: { at: deps.clock.now(), cause, exitCode } });
    const details = { cause, exitCode, bytes: file?.bytes ?? 0, sha256: file?.sha256 ?? null, isComplete };
    await appendAudit(tx, recordingEvent("shell.ended", shell, { actor: null, details }), deps.channels.audit);
  });
  deps.nudge();
}

/** For a recording whose writer is gone or has failed: its file is what the store has. */
export async function closeFromStore(deps: RecordingDeps, id: string, end: ShellEnd): Promise<void> {
  await deps.store.transact((tx) => stopAppending(tx, id));

  const recording = await deps.store.recordings.get(id);
  const file = recording === null ? null : await measureFile(deps, recording);
  await closeRecording(deps, id, { ...end, file, isComplete: false });
}

/** From here on no chunk is added, not even by a process that only seemed dead. */
export async function stopAppending(tx: Tx, id: string): Promise<void> {
  const state = (await tx.recordings.get(id))?.state ?? "open";
  if (state === "open") await tx.recordings.setState(id, "closed");
}
