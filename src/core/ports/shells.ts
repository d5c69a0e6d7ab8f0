// The store's ports for shells and their recordings. A backup holds neither.

import type { RequestId } from "../ids.ts";
import type { Recording, RecordingChunk, RecordingState } from "../records/recording.ts";
import type { Shell, ShellState } from "../records/shell.ts";

interface ShellFilter {
  readonly states: readonly ShellState[];
  /** The holder's Slack user id. */
  readonly holder?: string;
  readonly grant?: RequestId;
  readonly limit: number;
}

export interface ShellReads {
  get(id: string): Promise<Shell | null>;
  /** The newest first. */
  list(filter: ShellFilter): Promise<readonly Shell[]>;
}

export interface ShellWrites extends ShellReads {
  /** Replaces the row with the same id. Read it in the same transaction first, since any replica may end a shell. */
  put(shell: Shell): Promise<void>;
  remove(id: string): Promise<void>;
}

interface RecordingFilter {
  readonly state: RecordingState;
  readonly writtenBefore?: number;
  readonly limit: number;
}

export interface RecordingReads {
  get(id: string): Promise<Recording | null>;
  /** The oldest first. */
  list(filter: RecordingFilter): Promise<readonly Recording[]>;
  /** What all recordings take in the database. */
  storedBytes(): Promise<number>;
  /** False while the disk's last room must stay free for other writes. A database server's disk can't be seen. */
  hasDiskRoom(): Promise<boolean>;
  /** null if the chunk is missing, or was changed, moved or encrypted with another key. */
  chunk(shell: string, position: number): Promise<Buffer | null>;
}

export interface RecordingWrites extends Pick<RecordingReads, "get"> {
  /**
   * Encrypts and stores at most one chunk for each shell. Position 0 begins a recording. Returns the shells whose chunk
   * was refused, because the recording is not open or has another next position.
   */
  append(chunks: readonly RecordingChunk[]): Promise<readonly string[]>;
  /** Creates a recording without chunks if there is none. */
  setState(id: string, state: "closed" | "erased"): Promise<void>;
  /** Deletes chunks of about this size together. If none is left, it deletes the recording and returns false. */
  deleteChunks(id: string, maxBytes: number): Promise<boolean>;
}
