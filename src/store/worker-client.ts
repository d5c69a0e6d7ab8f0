// Sends statements to the SQLite worker thread, with a deadline so that a hanging disk blocks nobody.
import { Worker } from "node:worker_threads";
import type { Log } from "../core/ports/log.ts";
import { StoreUnavailable } from "../core/ports/store.ts";
import type { StatementResult, WorkerMessage, WorkerReply, WorkerSettings } from "./worker-messages.ts";

/** The directory is held by another process. */
export class StoreInUse extends Error {
  override readonly name = "StoreInUse";
}

export interface WorkerClientOptions extends Omit<WorkerSettings, "shared" | "isReadOnly"> {
  /** A message unanswered for this long has failed. So does every other, until the worker answers again. */
  readonly deadlineMs: number;
  readonly log: Log;
  /** Opens the database read-only, and gives the cause for each write that is refused. */
  readonly whyReadOnly?: (() => string) | undefined;
}

/** Opening may have to recover the journal of a killed process. */
const openWithinMs = 15_000;

interface PendingMessage {
  readonly resolve: (results: readonly StatementResult[]) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * Messages run in the order of `send`. A missed deadline ends the epoch: the worker neither starts nor continues
 * earlier messages. So nothing is written late, except by a commit that is already in progress.
 */
export class WorkerClient {
  readonly #worker: Worker;
  readonly #shared: Int32Array;
  readonly #options: WorkerClientOptions;
  readonly #waiting = new Map<number, PendingMessage>();
  #lastId = 0;
  #epoch = 0;
  #downReason: string | null = null;
  #closing = false;
  readonly #exited: Promise<void>;

  private constructor(worker: Worker, shared: Int32Array, options: WorkerClientOptions) {
    this.#worker = worker;
    this.#shared = shared;
    this.#options = options;
    this.#exited = new Promise((resolve) => worker.once("exit", () => resolve()));
    worker.on("message", (reply: WorkerReply) => this.#onReply(reply));
    worker.on("error", (error: Error) => this.#fail(`the database's thread failed: ${error.message}`));
    worker.on("exit", () => this.#fail("the database's thread has ended"));
  }

  /** Opens the database. Throws `StoreInUse` when another process holds it, `StoreUnavailable` when it can't be opened. */
  static async open(options: WorkerClientOptions): Promise<WorkerClient> {
    const { deadlineMs: _, log: __, whyReadOnly, ...settings } = options;
    const shared = new SharedArrayBuffer(8);
    const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
    const workerData: WorkerSettings = { ...settings, shared, isReadOnly: whyReadOnly !== undefined };
    const worker = new Worker(new URL(file, import.meta.url), { workerData });
    const first = await new Promise<WorkerReply>((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new StoreUnavailable(`the database under ${options.directory} did not open in time`));
        worker.terminate().catch(() => undefined);
      }, openWithinMs);
      worker.once("message", (reply: WorkerReply) => {
        clearTimeout(timer);
        resolve(reply);
      });
      worker.once("error", (error) => {
        clearTimeout(timer);
        reject(new StoreUnavailable("the database's thread did not start", { cause: error }));
      });
    });
    if (first.kind === "opened") return new WorkerClient(worker, new Int32Array(shared), options);
    const message = first.kind === "refused" ? first.message : "unexpected answer";
    if (first.kind === "refused" && first.why === "in-use") {
      throw new StoreInUse(
        `the data directory ${options.directory} is in use by another Countersign process: stop it first, or set dataDirectory to another directory`,
      );
    }
    throw new StoreUnavailable(`the database under ${options.directory} cannot be opened: ${message}`);
  }

  /** Changes whenever messages were abandoned. Transactions begun before are void. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Throws `StoreUnavailable`, or a plain Error for a bug. */
  send(workerMessage: WorkerMessage, deadlineMs = this.#options.deadlineMs): Promise<readonly StatementResult[]> {
    if (this.#downReason !== null) return Promise.reject(new StoreUnavailable(this.#downReason));
    this.#lastId += 1;
    const id = this.#lastId;
    return new Promise((resolve, reject) => {
      // Wait one more turn of the loop, so that a busy main thread is not mistaken for a hanging disk.
      const timer = setTimeout(() => setImmediate(() => this.#onDeadline(id, deadlineMs)), deadlineMs);
      timer.unref();
      this.#waiting.set(id, { resolve, reject, timer });
      this.#worker.postMessage({ ...workerMessage, id, epoch: this.#epoch });
    });
  }

  /** For tests of a hanging disk: pauses the worker before its next message, or resumes it. */
  standStill(on: boolean): void {
    Atomics.store(this.#shared, 1, on ? 1 : 0);
    Atomics.notify(this.#shared, 1);
  }

  /** Closes after pending messages. Resolves when the files are closed, or a hanging worker was terminated. */
  async close(): Promise<void> {
    this.#closing = true;
    const timer = setTimeout(() => this.#worker.terminate().catch(() => undefined), this.#options.deadlineMs);
    this.#worker.postMessage("close");
    await this.#exited;
    clearTimeout(timer);
  }

  #onReply(reply: WorkerReply): void {
    if (reply.kind !== "done" && reply.kind !== "failed") return;
    const waiting = this.#waiting.get(reply.id);
    if (waiting === undefined) {
      this.#downReason = null;
      return;
    }
    this.#waiting.delete(reply.id);
    clearTimeout(waiting.timer);
    if (reply.kind === "done") waiting.resolve(reply.results);
    else if (reply.why === "read-only") waiting.reject(new StoreUnavailable(this.#options.whyReadOnly?.()));
    else if (reply.why === "unavailable" || reply.why === "stale") waiting.reject(new StoreUnavailable(reply.message));
    else waiting.reject(new Error(`the database refused a statement: ${reply.message}`));
  }

  #onDeadline(id: number, deadlineMs: number): void {
    if (!this.#waiting.has(id)) return;
    this.#fail(`the disk did not answer within ${deadlineMs} ms`);
  }

  #fail(why: string): void {
    if (!this.#closing) this.#options.log.error("database does not answer", { why });
    this.#downReason = why;
    this.#epoch += 1;
    Atomics.store(this.#shared, 0, this.#epoch);
    for (const { reject, timer } of this.#waiting.values()) {
      clearTimeout(timer);
      reject(new StoreUnavailable(why));
    }
    this.#waiting.clear();
  }
}
