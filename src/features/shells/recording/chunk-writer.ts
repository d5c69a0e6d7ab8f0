// Stores the waiting output of all of this process's shells in one transaction at a time.

import { yieldToEventLoop } from "../../../core/async/event-loop.ts";
import { withTimeout } from "../../../core/async/timeout.ts";
import { behindVotes } from "../../../core/async/votes-first.ts";
import { free } from "../../../core/free-buffer.ts";
import type { RecordingChunk } from "../../../core/records/recording.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import { compress } from "./compression.ts";
import type { RecordingDeps } from "./deps.ts";
import { checkRecordingRoom } from "./room.ts";

/** Output waits this long for more, unless there is enough for a batch. */
const gatherMs = 500;
const batchBytes = 512 * 1024;
/** A write that takes longer has failed. */
export const writeWithinMs = 5_000;
const checkRoomEveryBytes = 8 * 1024 * 1024;

/** `no-room`: it is stored, but the shell must end. */
export type WriteOutcome = "stored" | "no-room" | "failed";

export interface PendingChunk extends RecordingChunk {
  /** The writer no longer needs the bytes. */
  release(): void;
  settle(outcome: WriteOutcome): void;
}

export interface ChunkSource {
  /** Hands over all that waits, if anything. It is not called again before that chunk is settled. */
  takeChunk(): PendingChunk | null;
}

export class ChunkWriter {
  readonly #deps: RecordingDeps;
  readonly #sources = new Set<ChunkSource>();
  #waitingBytes = 0;
  #dueAt = 0;
  #hurry = new AbortController();
  #isRunning = false;
  #bytesSinceRoomCheck = 0;

  constructor(deps: RecordingDeps) {
    this.#deps = deps;
  }

  /** What all sources hold together, without the batch that is being written. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** The source has this many more bytes to store. */
  add(source: ChunkSource, bytes: number): void {
    if (this.#sources.size === 0) this.#dueAt = this.#deps.clock.now() + gatherMs;
    this.#sources.add(source);
    this.#waitingBytes += bytes;
    if (this.#waitingBytes >= batchBytes) this.hurry();

    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  /** Writes what waits as soon as possible. */
  hurry(): void {
    this.#hurry.abort("due");
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    const { clock } = this.#deps;

    while (this.#sources.size > 0) {
      const waitMs = Math.min(this.#dueAt - clock.now(), gatherMs);
      await clock.wait(Math.max(waitMs, 0), this.#hurry.signal);

      const sources = [...this.#sources];
      this.#sources.clear();
      this.#waitingBytes = 0;
      this.#hurry = new AbortController();
      await this.#writeBatch(sources.flatMap((source) => source.takeChunk() ?? []));
    }

    this.#isRunning = false;
  }

  async #writeBatch(batch: readonly PendingChunk[]): Promise<void> {
    if (batch.length === 0) return;
    const { clock, log } = this.#deps;

    const late = (): Error => new Error(`the store did not answer within ${writeWithinMs} ms`);
    const written = await withTimeout(clock, writeWithinMs, this.#store(batch), late).catch(
      (error: unknown) => new Error(errorMessage(error)),
    );

    if (written instanceof Error)
      log.error("output of shells could not be recorded", { shells: batch.length, why: written.message });
    for (const chunk of batch) chunk.settle(written instanceof Error ? "failed" : written(chunk.shell));
  }

  async #store(batch: readonly PendingChunk[]): Promise<(shell: string) => WriteOutcome> {
    const chunks: RecordingChunk[] = [];
    for (const { shell, position, bytes, release } of batch) {
      chunks.push({ shell, position, bytes: await compress(bytes) });
      release();
    }

    await behindVotes(yieldToEventLoop);
    const refused = await this.#deps.store.transact((tx) => tx.recordings.append(chunks));

    const outcome = (await this.#hasRoomAfter(chunks)) ? "stored" : "no-room";
    for (const { bytes } of chunks) free(bytes);
    return (shell) => (refused.includes(shell) ? "failed" : outcome);
  }

  async #hasRoomAfter(chunks: readonly RecordingChunk[]): Promise<boolean> {
    for (const { bytes } of chunks) this.#bytesSinceRoomCheck += bytes.length;
    const hasNewShell = chunks.some(({ position }) => position === 0);
    if (!hasNewShell && this.#bytesSinceRoomCheck < checkRoomEveryBytes) return true;

    const lack = await checkRecordingRoom(this.#deps);
    // Without room, every later batch is checked too, so that each shell ends with its next output.
    this.#bytesSinceRoomCheck = lack === null ? 0 : checkRoomEveryBytes;
    if (lack !== null) this.#deps.log.error("shells end for lack of room", { why: lack.message });
    return lack === null;
  }
}
