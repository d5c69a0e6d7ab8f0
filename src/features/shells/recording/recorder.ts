// Records one shell. It holds the pod back while too much of the output, or too old a part, is not durable.

import { createHash } from "node:crypto";
import type { TerminalSize } from "../../../core/ports/pod-terminal.ts";
import type { Store } from "../../../core/ports/store.ts";
import type { Shell } from "../../../core/records/shell.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import { Asciicast } from "./asciicast.ts";
import { type ChunkSource, ChunkWriter, type PendingChunk, type WriteOutcome } from "./chunk-writer.ts";
import { closeFromStore, closeRecording, type ShellEnd } from "./close.ts";
import { megabyte, type RecordingDeps } from "./deps.ts";

export interface Recorder {
  /** Copies the bytes. After `false`, pause the pod until `drained`. What still arrives is recorded too. */
  output(bytes: Uint8Array): boolean;
  /** After a failure, it resolves only with `finish`. */
  drained(): Promise<void>;
  resize(size: TerminalSize): void;
  /** The shell must end. */
  readonly failed: Promise<"size-limit" | "not-recorded">;
  /**
   * Stores the rest, then the shell as ended together with `shell.ended`. Never rejects: if the store is down, the shell
   * is closed once its lease has passed. Only the first call counts.
   */
  finish(end: ShellEnd): Promise<void>;
}

const maxUnstoredMs = 1_000;
/** Above this for all shells together, those that hold more than their share are paused. */
const maxWaitingBytes = 1024 * 1024;
const shareBytes = 64 * 1024;

const writers = new WeakMap<Store, ChunkWriter>();

/** The shell must be stored as `open`. */
export function startRecording(deps: RecordingDeps, shell: Shell, size: TerminalSize): Recorder {
  const writer = writers.get(deps.store) ?? new ChunkWriter(deps);
  writers.set(deps.store, writer);
  return new ShellRecorder(deps, writer, shell.id, new Asciicast(shell, size, deps.clock.now()));
}

class ShellRecorder implements Recorder, ChunkSource {
  readonly #deps: RecordingDeps;
  readonly #writer: ChunkWriter;
  readonly #id: string;
  readonly #cast: Asciicast;
  readonly #hash = createHash("sha256");
  readonly #failure = Promise.withResolvers<"size-limit" | "not-recorded">();
  readonly failed = this.#failure.promise;
  #outputBytes = 0;
  #fileBytes = 0;
  #chunks = 0;
  /** Since when output waits for the writer, and when the oldest output came that is being written. */
  #waitingSince: number | null = null;
  #writingSince: number | null = null;
  #hasFailed = false;
  /** A write has failed. Nothing is stored after it, so that the recording has no gap. */
  #isBroken = false;
  #finished: Promise<void> | null = null;
  #progress = Promise.withResolvers<void>();

  constructor(deps: RecordingDeps, writer: ChunkWriter, id: string, cast: Asciicast) {
    this.#deps = deps;
    this.#writer = writer;
    this.#id = id;
    this.#cast = cast;
    this.#queue(cast.length);
    writer.hurry();
  }

  output(bytes: Uint8Array): boolean {
    if (this.#isBroken || this.#finished !== null) return false;

    const before = this.#cast.length;
    this.#cast.output(bytes, this.#deps.clock.now());
    this.#queue(this.#cast.length - before);

    this.#outputBytes += bytes.length;
    if (this.#outputBytes > this.#deps.inForce().recordings.outputMegabytes * megabyte) this.#fail("size-limit");
    return !this.#mustPause();
  }

  async drained(): Promise<void> {
    while (this.#finished === null && this.#mustPause()) await this.#progress.promise;
  }

  resize(size: TerminalSize): void {
    this.#cast.resize(size, this.#deps.clock.now());
  }

  finish(end: ShellEnd): Promise<void> {
    this.#finished ??= this.#close(end).catch((error: unknown) => {
      this.#deps.log.error("the end of a shell could not be recorded", { shell: this.#id, why: errorMessage(error) });
    });
    this.#wake();
    return this.#finished;
  }

  takeChunk(): PendingChunk | null {
    const { bytes, release } = this.#cast.take();
    const since = this.#waitingSince;
    this.#waitingSince = null;
    this.#wake();
    if (this.#isBroken || bytes.length === 0) return null;

    this.#writingSince = since;
    this.#hash.update(bytes);
    this.#fileBytes += bytes.length;
    this.#chunks += 1;
    return { shell: this.#id, position: this.#chunks - 1, bytes, release, settle: (outcome) => this.#settle(outcome) };
  }

  async #close(end: ShellEnd): Promise<void> {
    const before = this.#cast.length;
    this.#cast.end(this.#deps.clock.now());
    this.#queue(this.#cast.length - before);
    this.#writer.hurry();
    while (!this.#isBroken && (this.#waitingSince ?? this.#writingSince) !== null) await this.#progress.promise;

    // A write that failed may have been committed all the same, so only the store knows what the file holds.
    if (this.#isBroken) return closeFromStore(this.#deps, this.#id, end);

    const file = { bytes: this.#fileBytes, sha256: this.#hash.digest("hex") };
    return closeRecording(this.#deps, this.#id, { ...end, file, isComplete: true });
  }

  #queue(bytes: number): void {
    if (bytes === 0) return;

    this.#waitingSince ??= this.#deps.clock.now();
    this.#writer.add(this, bytes);
  }

  #mustPause(): boolean {
    const oldest = this.#writingSince ?? this.#waitingSince;
    const isLate = oldest !== null && this.#deps.clock.now() - oldest >= maxUnstoredMs;
    const isFull = this.#cast.length >= shareBytes && this.#writer.waitingBytes >= maxWaitingBytes;
    return this.#hasFailed || isLate || isFull;
  }

  #settle(outcome: WriteOutcome): void {
    this.#writingSince = null;
    if (outcome === "failed") this.#isBroken = true;
    if (outcome !== "stored") this.#fail("not-recorded");
    this.#wake();
  }

  #fail(cause: "size-limit" | "not-recorded"): void {
    this.#hasFailed = true;
    this.#failure.resolve(cause);
  }

  #wake(): void {
    this.#progress.resolve();
    this.#progress = Promise.withResolvers();
  }
}
