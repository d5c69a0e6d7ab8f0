// Reads a recording's file from its chunks, one chunk at a time.

import { createHash } from "node:crypto";
import { free } from "../../../core/free-buffer.ts";
import type { Recording, RecordingFile } from "../../../core/records/recording.ts";
import { decompress } from "./compression.ts";
import type { RecordingDeps } from "./deps.ts";

class DamagedRecording extends Error {
  override readonly name = "DamagedRecording";
}

/** Throws `DamagedRecording` at the first chunk that is missing, or can't be decrypted for its place. */
export async function* readFile({ store }: RecordingDeps, { id, chunks }: Recording): AsyncGenerator<Buffer> {
  for (let position = 0; position < chunks; position += 1) {
    const compressed = await store.recordings.chunk(id, position);
    if (compressed === null) throw new DamagedRecording(`chunk ${position} of ${id} is missing or was changed`);
    yield await decompress(compressed);
  }
}

/** The size and hash of the stored file. null if it has no chunk, or a damaged one. */
export async function measureFile(deps: RecordingDeps, recording: Recording): Promise<RecordingFile | null> {
  const hash = createHash("sha256");
  let bytes = 0;

  try {
    for await (const piece of readFile(deps, recording)) {
      hash.update(piece);
      bytes += piece.length;
      free(piece);
    }
  } catch (error) {
    if (!(error instanceof DamagedRecording)) throw error;
    deps.log.error("a recording is damaged", { why: error.message });
    return null;
  }

  return bytes === 0 ? null : { bytes, sha256: hash.digest("hex") };
}

/** The store may change after `measureFile`. The last piece is held back until the hash matches, so only the right file arrives whole. */
export async function* readVerified(
  deps: RecordingDeps,
  recording: Recording,
  { sha256 }: RecordingFile,
): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  let held: Uint8Array = new Uint8Array();

  for await (const piece of readFile(deps, recording)) {
    hash.update(piece);
    yield held;
    held = piece;
  }

  if (hash.digest("hex") !== sha256) throw new DamagedRecording(`${recording.id} changed during its download`);
  yield held;
}
