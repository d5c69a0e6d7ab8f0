// Runs due jobs straight from the store, without a queue. Each job pool has a timer, a nudge and a sweep.
import type { Jobs, JobsOptions } from "../core/ports/jobs.ts";
import { type JobPool, jobPoolOf, jobPools } from "./pools.ts";
import { JobRunner } from "./runner.ts";

/** The longest time until a job is found that was stored without a nudge. */
const sweepMs = 15_000;
const afterFaultMs = 1_000;
/** More rows than can be running anywhere, so that they include a startable job if there is one. */
const maxRowsRead = 200;

/** Starts at once with what is due, which also recovers after a crash. */
export function startEmbeddedJobs(options: JobsOptions): Jobs {
  const work: JobRunner = new JobRunner(options, (pool) => pollers[pool].nudge());
  const pollers = Object.fromEntries(jobPools.map((pool) => [pool, new PoolPoller(options, work, pool)])) as Record<
    JobPool,
    PoolPoller
  >;
  const running = begin(options, work, Object.values(pollers));
  return {
    nudge: (put) => {
      const affectedPools = new Set(put.map(({ kind }) => jobPoolOf(kind)));
      for (const pool of jobPools) if (affectedPools.has(pool) || pollers[pool].isLate()) pollers[pool].nudge();
    },
    counts: () => work.counted(),
    queue: () => ({ kind: "none" }),
    async stop() {
      const stopped = work.stop();
      for (const poller of Object.values(pollers)) poller.nudge();
      await Promise.all([running, stopped]);
    },
  };
}

async function begin(options: JobsOptions, work: JobRunner, pollers: readonly PoolPoller[]): Promise<void> {
  if (options.isAlone) await releaseAllClaims(options, work.signal);
  await Promise.all(pollers.map((poller) => poller.loop()));
}

/** Releases the claims that the previous process held when it ended. */
export async function releaseAllClaims({ store, clock, log }: JobsOptions, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      await store.transact((tx) => tx.jobs.release());
      return;
    } catch (error) {
      log.warn("could not read jobs", { error: error instanceof Error ? error : String(error) });
      await clock.wait(afterFaultMs, signal);
    }
  }
}

class PoolPoller {
  readonly #options: JobsOptions;
  readonly #runner: JobRunner;
  readonly #pool: JobPool;
  #sleep = new AbortController();
  #nudged = false;
  #wakesAt = Number.POSITIVE_INFINITY;

  constructor(options: JobsOptions, work: JobRunner, pool: JobPool) {
    this.#options = options;
    this.#runner = work;
    this.#pool = pool;
  }

  nudge(): void {
    this.#nudged = true;
    this.#sleep.abort("nudged");
  }

  /** Whether the clock passed the timer: the machine slept, or the clock was set. */
  isLate(): boolean {
    return this.#options.clock.now() >= this.#wakesAt;
  }

  async loop(): Promise<void> {
    const { clock, log } = this.#options;
    while (!this.#runner.signal.aborted) {
      this.#sleep = new AbortController();
      this.#nudged = false;
      let until = clock.now() + afterFaultMs;
      try {
        until = await this.#beginDue();
      } catch (error) {
        log.warn("could not read due jobs", { error: error instanceof Error ? error : String(error) });
      }
      this.#wakesAt = until;
      const sleepMs = until - clock.now();
      if (!this.#nudged && sleepMs > 0) await clock.wait(sleepMs, this.#sleep.signal);
      this.#wakesAt = Number.POSITIVE_INFINITY;
    }
  }

  /** Starts the due, unclaimed jobs, and returns when to poll next. Each job that ends nudges the loop. */
  async #beginDue(): Promise<number> {
    const work = this.#runner;
    const room = work.room(this.#pool);
    const now = this.#options.clock.now();
    if (room <= 0) return now + sweepMs;
    const queued = await work.startable(this.#pool, now + sweepMs, maxRowsRead);
    const free = queued.filter(({ id, claim }) => !work.has(id) && (claim === null || claim.until <= now));
    const due = free.filter(({ dueAt }) => dueAt <= now).slice(0, room);
    await work.begin(
      this.#pool,
      due.map(({ id }) => id),
    );
    const claimExpiries = queued.flatMap(({ id, claim }) => (claim === null || work.has(id) ? [] : [claim.until]));
    const next = Math.min(...free.map(({ dueAt }) => dueAt).filter((dueAt) => dueAt > now), ...claimExpiries);
    return Math.min(now + sweepMs, next);
  }
}
