// Deletes or postpones finished jobs in the store, in batches, and retries until each is written.
import type { JobsOptions } from "../core/ports/jobs.ts";
import type { JobRetry } from "../core/ports/store.ts";

const retryMs = 1_000;

interface EndedJob {
  readonly id: string;
  readonly again: JobRetry | null;
  readonly putAway: () => void;
}

export class FinishedJobs {
  readonly #options: JobsOptions;
  readonly #stop: AbortSignal;
  #waiting: EndedJob[] = [];
  #running: Promise<void> | null = null;

  constructor(options: JobsOptions, stop: AbortSignal) {
    this.#options = options;
    this.#stop = stop;
  }

  /** Resolves when the row is written, or when the bot stops while the store is failing. Never rejects. */
  put(id: string, again: JobRetry | null): Promise<void> {
    return new Promise((putAway) => {
      this.#waiting.push({ id, again, putAway });
      this.#running ??= this.#run();
    });
  }

  async #run(): Promise<void> {
    // Jobs that end in this turn of the event loop join the batch.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.#waiting.length > 0) {
      const ended = this.#waiting.splice(0, 500);
      const isDone = await this.#write(ended);
      if (isDone || this.#stop.aborted) for (const { putAway } of ended) putAway();
      else {
        // The handlers are done and this process keeps the claims. Only the write is retried.
        this.#waiting.unshift(...ended);
        await this.#options.clock.wait(retryMs, this.#stop);
      }
    }
    this.#running = null;
  }

  async #write(ended: readonly EndedJob[]): Promise<boolean> {
    const { store, log, runner } = this.#options;
    const done = ended.filter(({ again }) => again === null).map(({ id }) => id);
    try {
      await store.transact(async (tx) => {
        await tx.jobs.end(done, runner);
        for (const { id, again } of ended) if (again !== null) await tx.jobs.postpone(id, runner, again);
      });
      return true;
    } catch (error) {
      const fault = error instanceof Error ? error : String(error);
      log.error("could not delete finished jobs", { count: ended.length, error: fault });
      return false;
    }
  }
}
