// The stored shape of a shell's recording. Its content is kept apart, in encrypted chunks.

import { plainTime } from "../time/plain-time.ts";
import type { Shell, ShellEndCause } from "./shell.ts";

/** Only a rule that lists this verb by its name permits it. */
export const recordingVerb = "recording";

/** `open`: chunks are being added. `closed`: it takes no more. `erased`: its chunks are gone, or being deleted. */
export type RecordingState = "open" | "closed" | "erased";

export interface Recording {
  /** The shell's id. */
  readonly id: string;
  readonly state: RecordingState;
  /** The number of chunks. Their positions count from 0. */
  readonly chunks: number;
  /** What the chunks take in the database. */
  readonly storedBytes: number;
  /** When it got its last chunk, or its state. */
  readonly writtenAt: number;
}

export interface RecordingChunk {
  readonly shell: string;
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** A recording as it is downloaded. */
export interface RecordingFile {
  readonly bytes: number;
  /** In hexadecimal, as `sha256sum` prints it. */
  readonly sha256: string;
}

/** An ended shell, with what the audit log says of its recording. */
export interface WatchableRecording {
  readonly shell: Shell;
  readonly file: RecordingFile;
  readonly isComplete: boolean;
}

export const recordingFileName = (shell: string): string => `${shell}.cast`;

/** What a person reads before the download. */
export function describeRecording({ shell, file, isComplete }: WatchableRecording): readonly string[] {
  const { id, holder, target, openedAt, createdAt } = shell;
  const name = recordingFileName(id);
  const pod = `${target.cluster}:${target.namespace}/${target.pod}`;
  const gap = isComplete ? "" : " The bot could not finish the recording, so its last second may be missing.";

  return [
    `${holder.name} opened this shell in ${pod} at ${plainTime(openedAt ?? createdAt)}.${gap}`,
    `The file has ${file.bytes} bytes, and \`sha256sum ${name}\` must print \`${file.sha256}\`.`,
    `Play it with \`asciinema play ${name}\`. That replays the shell's control sequences in your terminal.`,
    "It can hold secrets that were printed. The download is recorded in the audit log.",
  ];
}

/** Each completes “The shell ended: …”, for people other than its holder. */
export const shellEndPhrases: Readonly<Record<ShellEndCause, string>> = {
  exited: "its command exited",
  disconnected: "its terminal disconnected",
  "not-started": "its command did not start",
  "grant-ended": "its grant ended",
  halted: "the bot was halted",
  "not-allowed": "it was no longer allowed, or that could not be checked",
  "size-limit": "its output reached the size limit",
  "not-recorded": "it could not be recorded any further",
  "stream-lost": "the connection to the pod was lost",
  "bot-stopped": "the bot was stopped",
  "bot-died": "the bot died or lost its database, some time before this was noticed",
};
