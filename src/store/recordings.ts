// Stores recordings, and their chunks encrypted. On SQLite, deleting a chunk also wipes it from the file (secure_delete).

import type { RecordingReads, RecordingWrites } from "../core/ports/shells.ts";
import type { Recording, RecordingChunk, RecordingState } from "../core/records/recording.ts";
import type { Transaction } from "./backend.ts";
import { type Database, padToPowerOfTwo } from "./dialect.ts";
import { decryptBytes, type Encryptor, encryptBytes } from "./encryption.ts";
import type { Tables } from "./tables.ts";

const maxChunksPerDelete = 256;

/** The ciphertext's associated data, so that a chunk can't be decrypted in another recording or at another position. */
const chunkContext = (shell: string, position: number): string => `chunk ${position} of ${shell}`;

interface Source {
  readonly database: Database;
  readonly sealer: Encryptor;
  readonly formerKeys: () => readonly Uint8Array[];
  readonly hasRoomForRecordings?: () => Promise<boolean>;
}

export function recordingReads({ database, sealer, formerKeys, hasRoomForRecordings }: Source): RecordingReads {
  return {
    get: async (id) => (await readRecordings(database, [id]))[0] ?? null,
    async list({ state, writtenBefore, limit }) {
      let query = database.selectFrom("recordings").selectAll().where("state", "=", state);
      if (writtenBefore !== undefined) query = query.where("written_at", "<", writtenBefore);
      return (await query.orderBy("written_at").limit(limit).execute()).map(toRecording);
    },
    async storedBytes() {
      const sum = database.selectFrom("recordings").select(({ fn }) => fn.sum("stored_bytes").as("bytes"));
      return Number((await sum.executeTakeFirst())?.bytes ?? 0);
    },
    hasDiskRoom: async () => hasRoomForRecordings?.() ?? true,
    async chunk(shell, position) {
      const chunks = database.selectFrom("recording_chunks").select("encrypted").where("shell", "=", shell);
      const row = await chunks.where("position", "=", position).executeTakeFirst();
      if (!(row?.encrypted instanceof Uint8Array)) return null;

      const decryptWith = (key: Uint8Array) => decryptBytes(chunkContext(shell, position), row.encrypted, key);
      return (
        decryptWith(sealer.key) ??
        formerKeys()
          .map(decryptWith)
          .find((bytes) => bytes !== null) ??
        null
      );
    },
  };
}

interface WriteContext extends Encryptor {
  readonly toFree: Uint8Array[];
}

export function recordingOperations(
  transaction: Transaction,
  context: WriteContext,
  now: () => number,
): RecordingWrites {
  return {
    get: async (id) => (await readRecordings(transaction.database, [id]))[0] ?? null,
    async append(chunks) {
      const ids = chunks.map(({ shell }) => shell);
      const recordings = await readRecordings(transaction.database, ids);

      const refused: string[] = [];
      for (const chunk of chunks) {
        const { state = "open", chunks: next = 0 } = recordings.find(({ id }) => id === chunk.shell) ?? {};
        if (state === "open" && chunk.position === next) insertChunk(transaction, chunk, { context, now: now() });
        else refused.push(chunk.shell);
      }
      return refused;
    },
    async setState(id, state) {
      transaction.later({
        sql: `INSERT INTO recordings (id, state, chunks, stored_bytes, written_at) VALUES (?, ?, 0, 0, ?)
          ON CONFLICT (id) DO UPDATE SET state = excluded.state, written_at = excluded.written_at`,
        params: [id, state, now()],
      });
    },
    deleteChunks: (id, maxBytes) => deleteChunks(transaction, id, maxBytes),
  };
}

function insertChunk(
  transaction: Transaction,
  { shell, position, bytes }: RecordingChunk,
  { context, now }: { readonly context: WriteContext; readonly now: number },
): void {
  const encrypted = encryptBytes(chunkContext(shell, position), bytes, context);
  context.toFree.push(encrypted);

  transaction.later(
    {
      sql: "INSERT INTO recording_chunks (shell, position, encrypted) VALUES (?, ?, ?)",
      params: [shell, position, encrypted],
    },
    {
      sql: `INSERT INTO recordings (id, state, chunks, stored_bytes, written_at) VALUES (?, 'open', 1, ?, ?)
        ON CONFLICT (id) DO UPDATE SET chunks = recordings.chunks + 1,
          stored_bytes = recordings.stored_bytes + excluded.stored_bytes, written_at = excluded.written_at`,
      params: [shell, encrypted.length, now],
    },
  );
}

async function deleteChunks(transaction: Transaction, id: string, maxBytes: number): Promise<boolean> {
  const { rows } = await transaction.ask({
    sql: "SELECT position, length(encrypted) AS bytes FROM recording_chunks WHERE shell = ? ORDER BY position LIMIT ?",
    params: [id, maxChunksPerDelete],
  });
  if (rows.length === 0) {
    transaction.later({ sql: "DELETE FROM recordings WHERE id = ?", params: [id] });
    return false;
  }

  let bytes = 0;
  let last = 0;
  for (const row of rows) {
    if (bytes >= maxBytes) break;
    bytes += Number(row.bytes);
    last = Number(row.position);
  }

  transaction.later({ sql: "DELETE FROM recording_chunks WHERE shell = ? AND position <= ?", params: [id, last] });
  return true;
}

async function readRecordings(database: Database, ids: readonly string[]): Promise<readonly Recording[]> {
  if (ids.length === 0) return [];

  const rows = await database.selectFrom("recordings").selectAll().where("id", "in", padToPowerOfTwo(ids)).execute();
  return rows.map(toRecording);
}

function toRecording({ id, state, chunks, stored_bytes, written_at }: Tables["recordings"]): Recording {
  return { id, state: state as RecordingState, chunks, storedBytes: stored_bytes, writtenAt: written_at };
}
