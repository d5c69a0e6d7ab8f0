// Consumes queue hints and claims their jobs in batches. Each hint stays active as long as its job runs.
import type { JobsOptions } from "../core/ports/jobs.ts";
import type { JobPool } from "./pools.ts";
import type { Hint } from "./queue.ts";
import type { JobRunner } from "./runner.ts";

/** The allowed clock skew between processes. A hint that is due later is dropped; the sweep finds its job. */
const maxEarlyMs = 10_000;

interface WaitingClaim {
  readonly id: string;
  readonly begun: (ended: Promise<void> | undefined) => void;
}

export class HintConsumer {
  readonly #options: Pick<JobsOptions, "clock" | "log">;
  readonly #runner: JobRunner;
  readonly #waiting = new Map<JobPool, WaitingClaim[]>();
  /** Pools with a claim in progress. Hints that arrive meanwhile form the next claim. */
  readonly #claiming = new Set<JobPool>();
  /** Pools that got a hint while no worker slot was free. */
  readonly #poolsWithMissedHints = new Set<JobPool>();

  constructor(options: Pick<JobsOptions, "clock" | "log">, work: JobRunner) {
    this.#options = options;
    this.#runner = work;
  }

  /** Never rejects: if a hint comes to nothing, the sweep finds its job. */
  async take(pool: JobPool, { id, dueAt }: Hint): Promise<void> {
    const earlyMs = dueAt - this.#options.clock.now();
    if (earlyMs > maxEarlyMs) return;
    if (earlyMs > 0) await this.#options.clock.wait(earlyMs, this.#runner.signal);
    if (this.#runner.has(id) || this.#runner.signal.aborted) return;
    if (this.#runner.room(pool) <= 0) this.#poolsWithMissedHints.add(pool);
    else await (await this.#enqueue(pool, id))?.ended;
  }

  /** Claims a job together with those of the hints. Resolves to whether it was started, and never rejects. */
  async start(pool: JobPool, id: string): Promise<boolean> {
    return (await this.#enqueue(pool, id)) !== undefined;
  }

  /** Whether a hint was dropped for lack of a free slot since the last call. */
  hasMissed(pool: JobPool): boolean {
    return this.#poolsWithMissedHints.delete(pool);
  }

  async #enqueue(pool: JobPool, id: string): Promise<{ readonly ended: Promise<void> } | undefined> {
    return new Promise((resolve) => {
      const entry = { id, begun: (ended: Promise<void> | undefined) => resolve(ended && { ended }) };
      const waiting = this.#waiting.get(pool);
      if (waiting !== undefined) {
        waiting.push(entry);
        return;
      }
      this.#waiting.set(pool, [entry]);
      if (!this.#claiming.has(pool)) setImmediate(() => void this.#claimAll(pool));
    });
  }

  async #claimAll(pool: JobPool): Promise<void> {
    if (this.#claiming.has(pool)) return;
    this.#claiming.add(pool);
    while (this.#waiting.has(pool)) await this.#claim(pool);
    this.#claiming.delete(pool);
  }

  async #claim(pool: JobPool): Promise<void> {
    const waiting = this.#waiting.get(pool) ?? [];
    this.#waiting.delete(pool);
    if (waiting.length > this.#runner.room(pool)) this.#poolsWithMissedHints.add(pool);
    let begun: ReadonlyMap<string, Promise<void>> = new Map();
    try {
      begun = await this.#runner.begin(
        pool,
        waiting.map(({ id }) => id),
      );
    } catch (error) {
      this.#options.log.warn("jobs could not be claimed", { error: error instanceof Error ? error : String(error) });
    }
    for (const { id, begun: notify } of waiting) notify(begun.get(id));
  }
}
