// Consumes queue hints and claims their jobs in batches. Each hint stays active as long as its job runs.
import type { JobsOptions } from "../core/ports/jobs.ts";
import type { Lane } from "./lanes.ts";
import type { Hint } from "./queue.ts";
import type { Work } from "./work.ts";

/** The allowed clock skew between processes. A hint that is due later is dropped; the sweep finds its job. */
const mostEarlyMs = 10_000;

interface Waiting {
  readonly id: string;
  readonly begun: (ended: Promise<void> | undefined) => void;
}

export class HintDesk {
  readonly #options: Pick<JobsOptions, "clock" | "log">;
  readonly #work: Work;
  readonly #waiting = new Map<Lane, Waiting[]>();
  /** Pools with a claim in progress. Hints that arrive meanwhile form the next claim. */
  readonly #claiming = new Set<Lane>();
  /** Pools that got a hint while no worker slot was free. */
  readonly #missed = new Set<Lane>();

  constructor(options: Pick<JobsOptions, "clock" | "log">, work: Work) {
    this.#options = options;
    this.#work = work;
  }

  /** Never rejects: if a hint comes to nothing, the sweep finds its job. */
  async take(lane: Lane, { id, dueAt }: Hint): Promise<void> {
    const early = dueAt - this.#options.clock.now();
    if (early > mostEarlyMs) return;
    if (early > 0) await this.#options.clock.wait(early, this.#work.signal);
    if (this.#work.has(id) || this.#work.signal.aborted) return;
    if (this.#work.room(lane) <= 0) this.#missed.add(lane);
    else await (await this.#begun(lane, id))?.ended;
  }

  /** Whether a hint was dropped for lack of a free slot since the last call. */
  hasMissed(lane: Lane): boolean {
    return this.#missed.delete(lane);
  }

  async #begun(lane: Lane, id: string): Promise<{ readonly ended: Promise<void> } | undefined> {
    return new Promise((resolve) => {
      const one = { id, begun: (ended: Promise<void> | undefined) => resolve(ended && { ended }) };
      const waiting = this.#waiting.get(lane);
      if (waiting !== undefined) {
        waiting.push(one);
        return;
      }
      this.#waiting.set(lane, [one]);
      if (!this.#claiming.has(lane)) setImmediate(() => void this.#claimAll(lane));
    });
  }

  async #claimAll(lane: Lane): Promise<void> {
    if (this.#claiming.has(lane)) return;
    this.#claiming.add(lane);
    while (this.#waiting.has(lane)) await this.#claim(lane);
    this.#claiming.delete(lane);
  }

  async #claim(lane: Lane): Promise<void> {
    const waiting = this.#waiting.get(lane) ?? [];
    this.#waiting.delete(lane);
    let begun: ReadonlyMap<string, Promise<void>> = new Map();
    try {
      begun = await this.#work.begin(
        lane,
        waiting.map(({ id }) => id),
      );
    } catch (error) {
      this.#options.log.warn("jobs could not be claimed", { error: error instanceof Error ? error : String(error) });
    }
    for (const { id, begun: tell } of waiting) tell(begun.get(id));
  }
}
