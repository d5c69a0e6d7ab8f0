// A run opens a thousand stores and listeners, and to start Node anew in a thread for each costs more than what most of them do.
// So a shard keeps the threads that were closed in order. They run the product's own code, in a real thread.
import { EventEmitter, once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import threads, { type WorkerOptions } from "node:worker_threads";
import type { Begin } from "./kept-thread.ts";

type Kind = Begin["begin"];

const { Worker } = threads;
const kinds = new Map<string, Kind>([
  [new URL("../../src/store/worker.ts", import.meta.url).href, "store"],
  [new URL("../../src/server/operations/worker.ts", import.meta.url).href, "listener"],
]);
const free: Readonly<Record<Kind, threads.Worker[]>> = { store: [], listener: [] };

/** What its owner takes for a thread of its own. After its exit nothing reaches the thread, which may be another's by then. */
class Lent extends EventEmitter {
  readonly #kind: Kind;
  #thread: threads.Worker | null;
  #isEnding = false;

  constructor(kind: Kind, { workerData, ...options }: WorkerOptions) {
    super();
    const thread = free[kind].pop() ?? new Worker(new URL("./kept-thread.ts", import.meta.url), options);
    this.#kind = kind;
    this.#thread = thread;
    const failed = (error: Error): void => void this.emit("error", error);
    const ended = (code: number): void => {
      thread.off("message", heard).off("error", failed).off("exit", ended);
      this.#thread = null;
      this.emit("exit", code);
    };
    const heard = (message: unknown): void => {
      if (message !== "free") return void this.emit("message", message);
      if (this.#thread === null) return;
      thread.unref();
      free[kind].push(thread);
      ended(0);
    };
    thread.on("message", heard).on("error", failed).on("exit", ended).ref();
    thread.postMessage({ begin: kind, orders: workerData } satisfies Begin);
  }

  /** What comes after the last word is lost, as at a thread that ends. */
  postMessage(message: unknown): void {
    if (!this.#isEnding) this.#thread?.postMessage(message);
    this.#isEnding ||= message === "close" || message === "end";
  }

  unref(): void {
    this.#thread?.unref();
  }

  /** A listener always ends so. A store only where it hangs, and that thread is not kept. */
  async terminate(): Promise<void> {
    const thread = this.#thread;
    if (thread === null) return;
    thread.ref();
    if (this.#kind === "listener") {
      this.postMessage("end");
      await once(this, "exit");
      return;
    }
    this.#thread = null;
    await thread.terminate();
  }
}

const Keeping = new Proxy(Worker, {
  construct(_, [file, options]: [string | URL, WorkerOptions]) {
    const kind = kinds.get(String(file));
    return kind === undefined ? new Worker(file, options) : new Lent(kind, options);
  },
});

/** For the threads that are started from now on. */
export function keepThreads(isOn: boolean): void {
  Object.assign(threads, { Worker: isOn ? Keeping : Worker });
  syncBuiltinESMExports();
}
