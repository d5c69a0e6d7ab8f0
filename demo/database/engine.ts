// Starts PGlite's thread at its first use, gives its one session to one transaction at a time, and ends it if it hangs.
import { Worker } from "node:worker_threads";
import { library, tested } from "./library.ts";

export interface WorkerSettings {
  readonly folder: string;
  readonly library: string;
  readonly serverVersion: string;
}

/** A client's messages, up to one that asks for an answer. */
export interface Batch {
  /** Null within a transaction. */
  readonly login: string | null;
  readonly bytes: Uint8Array;
}

export interface Reply {
  readonly bytes: Uint8Array;
}

/** How long a statement may go on after its client has left. */
const graceMs = 2_000;

export class Engine {
  readonly #folder: string;
  #worker: Worker | null = null;
  #lastTurn: Promise<void> = Promise.resolve();

  constructor(folder: string) {
    this.#folder = folder;
  }

  get isStarted(): boolean {
    return this.#worker !== null;
  }

  /** Resolves, when the earlier turns have ended, with the function that ends this one. */
  async takeTurn(): Promise<() => void> {
    const earlier = this.#lastTurn;
    const turn = Promise.withResolvers<void>();
    this.#lastTurn = turn.promise;
    await earlier;
    return turn.resolve;
  }

  /** Only within a turn. Rejects if the thread ends. `left` says that the client has gone. */
  async run(batch: Batch, left: AbortSignal): Promise<Uint8Array> {
    const worker = this.#worker ?? (await this.#start());
    left.throwIfAborted();
    // PGlite can't cancel a statement. At its next start it recovers as after a crash.
    let timer: NodeJS.Timeout | undefined;
    const endSoon = (): void => {
      timer = setTimeout(() => void this.stop(), graceMs);
    };
    left.addEventListener("abort", endSoon);
    try {
      worker.postMessage(batch);
      return (await nextReply(worker)).bytes;
    } finally {
      left.removeEventListener("abort", endSoon);
      clearTimeout(timer);
    }
  }

  async stop(): Promise<void> {
    await this.#worker?.terminate();
  }

  async #start(): Promise<Worker> {
    const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
    const workerData: WorkerSettings = { folder: this.#folder, library, serverVersion: tested.serverVersion };
    const worker = new Worker(new URL(file, import.meta.url), { workerData, env: {} });
    this.#worker = worker;
    worker.on("error", () => undefined);
    worker.once("exit", () => {
      this.#worker = null;
    });
    await nextReply(worker);
    return worker;
  }
}

/** Rejects only when the thread is gone, so that two never have the folder open. */
function nextReply(worker: Worker): Promise<Reply> {
  const { promise, resolve, reject } = Promise.withResolvers<Reply>();
  let cause: unknown = new Error("PGlite was stopped.");
  const remember = (error: unknown): void => {
    cause = error;
  };
  const fail = (): void => reject(cause);
  worker.once("message", resolve).once("error", remember).once("exit", fail);
  return promise.finally(() => worker.off("error", remember).off("exit", fail));
}
