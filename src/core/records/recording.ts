// The stored shape of a shell's recording. Its content is kept apart, in encrypted chunks.

import type { ShellEndCause } from "./shell.ts";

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
