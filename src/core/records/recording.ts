// The stored shape of a shell's recording. Its content is kept apart, in encrypted chunks.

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
  /** When the last chunk was stored. */
  readonly writtenAt: number;
}

export interface RecordingChunk {
  readonly shell: string;
  readonly position: number;
  readonly bytes: Uint8Array;
}
