// Keeps the job queue connected: retries opening it, checks it regularly, and exposes its state.
import type { JobsOptions, QueueState } from "../core/ports/jobs.ts";
import { errorMessage } from "../core/text/error-message.ts";
import type { JobPool } from "./pools.ts";
import type { Hint, Queue, QueueDeps, QueueSource } from "./queue.ts";

const openAgainMs = 2_000;
const checkEveryMs = 3_000;

export class QueueConnection {
  readonly #source: QueueSource;
  readonly #deps: QueueDeps;
  readonly #options: Pick<JobsOptions, "clock" | "log">;
  readonly #changed: () => void;
  #queue: Queue | null = null;
  #state: QueueState;

  /** `changed` is called when the queue goes down or comes up. */
  constructor(
    source: QueueSource,
    deps: QueueDeps,
    options: Pick<JobsOptions, "clock" | "log"> & { readonly changed: () => void },
  ) {
    this.#source = source;
    this.#deps = deps;
    this.#options = options;
    this.#changed = options.changed;
    this.#state = { kind: "away", what: source.what, since: options.clock.now(), says: "it is connecting" };
  }

  get state(): QueueState {
    return this.#state;
  }

  /** Returns whether the queue accepted the hints. */
  async add(pool: JobPool, hints: readonly Hint[]): Promise<boolean> {
    if (this.#queue === null) return false;
    try {
      await this.#queue.add(pool, hints, this.#options.clock.now());
      this.#markReady();
      return true;
    } catch (error) {
      // The bot's own stop has closed it.
      if (this.#queue !== null) this.#markDown(error);
      return false;
    }
  }

  /** Runs until the signal aborts, then closes the queue. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (!signal.aborted) {
      try {
        if (this.#queue === null) this.#queue = await this.#source.open(this.#deps);
        else await this.#queue.check();
        this.#markReady();
      } catch (error) {
        this.#markDown(error);
      }
      await clock.wait(this.#queue === null ? openAgainMs : checkEveryMs, signal);
    }
    const queue = this.#queue;
    this.#queue = null;
    await queue?.close();
  }

  #markReady(): void {
    if (this.#state.kind === "ready") return;
    this.#state = { kind: "ready", what: this.#source.what };
    this.#options.log.info("job queue connected", { queue: this.#source.what });
    this.#changed();
  }

  /** Logs each problem once, not at every try. */
  #markDown(error: unknown): void {
    const message = errorMessage(error);
    const isNew = this.#state.kind !== "away" || this.#state.says !== message;
    const since = this.#state.kind === "away" ? this.#state.since : this.#options.clock.now();
    this.#state = { kind: "away", what: this.#source.what, since, says: message };
    if (!isNew) return;
    const fields = { queue: this.#source.what, says: message };
    this.#options.log.error("job queue is down: jobs are read from the database until it is back", fields);
    this.#changed();
  }
}
