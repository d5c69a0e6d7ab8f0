// Claims jobs from the store by compare-and-set, runs them, and renews the claims. No job runs twice at once.
import type { JobsOptions, JobsStatus } from "../core/ports/jobs.ts";
import type { JobReads, QueuedJob, Tx } from "../core/ports/store.ts";
import { FinishedJobs } from "./finished-jobs.ts";
import { type JobPool, jobPools, poolConcurrency, poolKinds } from "./pools.ts";
import { runJob } from "./run-job.ts";
import { orderByTarget, type TargetOrder } from "./target-order.ts";
import { WaitNotifier } from "./wait-notifier.ts";

/** A claim that is not renewed expires after this. A dead process's jobs wait this long for another one. */
const leaseMs = 30_000;
const renewEveryMs = 10_000;
/** The maximum number of stored executions that are read to order them by target. */
const maxExecutionsRead = 5_000;

interface RunningJob {
  readonly lane: JobPool;
  readonly abort: AbortController;
  readonly ended: Promise<void>;
  /** The handler has ended, and only its row is still being removed. */
  isOver: boolean;
}

export class JobRunner {
  readonly #options: JobsOptions;
  readonly #onJobEnded: (pool: JobPool) => void;
  readonly #stopping = new AbortController();
  readonly #running = new Map<string, RunningJob>();
  /** Claims that the store has not answered yet. */
  readonly #claiming = new Map<string, JobPool>();
  readonly #notifier: WaitNotifier;
  readonly #finishedJobs: FinishedJobs;
  readonly #renewing: Promise<void>;

  /** `ended` is called each time a job frees its slot. */
  constructor(options: JobsOptions, ended: (pool: JobPool) => void) {
    this.#options = options;
    this.#onJobEnded = ended;
    this.#notifier = new WaitNotifier(options);
    this.#finishedJobs = new FinishedJobs(options, this.#stopping.signal);
    this.#renewing = this.#renew();
  }

  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Returns the number of free slots in the pool. */
  room(pool: JobPool): number {
    const used = [...this.#running.values(), ...[...this.#claiming.values()].map((lane) => ({ lane }))];
    return poolConcurrency(pool, this.#options.limits) - used.filter((job) => job.lane === pool).length;
  }

  has(id: string): boolean {
    return this.#running.has(id) || this.#claiming.has(id);
  }

  /**
   * The pool's jobs that are due by `by`. Executions that must wait for another are left out, and their wait is
   * reported.
   */
  async startable(pool: JobPool, by: number, limit: number): Promise<readonly QueuedJob[]> {
    const { store, clock } = this.#options;
    if (pool !== "executions") return this.#clearStale(await store.jobs.listDue({ kinds: poolKinds(pool), by, limit }));
    const jobs = this.#clearStale(await store.jobs.listDue({ kinds: poolKinds(pool), by, limit: maxExecutionsRead }));
    const { blocked } = this.#order(jobs);
    this.#notifier.tell(blocked);
    const waiting = new Set(blocked.map(({ job }) => job.id));
    return jobs.filter(({ id, dueAt }) => dueAt > clock.now() || !waiting.has(id));
  }

  /** Executions that wait for another could not be started, so they do not count as late. */
  async counted(): Promise<JobsStatus> {
    const { store, clock } = this.#options;
    const now = clock.now();
    const { all, due } = await store.jobs.counts(now);
    const executions = this.#clearStale(
      await store.jobs.listDue({ kinds: poolKinds("executions"), by: now, limit: maxExecutionsRead }),
    );
    const kinds = jobPools.filter((pool) => pool !== "executions").flatMap(poolKinds);
    const others = this.#clearStale(await store.jobs.listDue({ kinds, by: now, limit: this.#running.size + 100 }));
    const free = others.filter(({ id, claim }) => !this.has(id) && (claim === null || claim.until <= now));
    const waiting = [...free, ...this.#order(executions).go].map(({ dueAt }) => dueAt);
    return { all, due, running: this.#running.size, oldestDueAt: waiting.length === 0 ? null : Math.min(...waiting) };
  }

  /**
   * Claims and starts as many of these jobs as have a slot and may run now. Resolves to the started ones, each with a
   * promise of its end. Throws if the store does not answer; the next poll finds those jobs again.
   */
  async begin(pool: JobPool, ids: readonly string[]): Promise<ReadonlyMap<string, Promise<void>>> {
    const chosen = [...new Set(ids)].filter((id) => !this.has(id)).slice(0, Math.max(0, this.room(pool)));
    if (chosen.length === 0 || this.#stopping.signal.aborted) return new Map();
    for (const id of chosen) this.#claiming.set(id, pool);
    try {
      const { store, runner } = this.#options;
      const claim = await store.transact((tx) => this.#claim(tx, pool, chosen));
      const claimed = await store.jobs.claimed(chosen, { by: runner, until: claim.until });
      return new Map(claimed.map((job) => [job.id, this.#start(pool, job)]));
    } finally {
      for (const id of chosen) this.#claiming.delete(id);
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { abort } of this.#running.values()) abort.abort();
    while (this.#running.size > 0 || this.#claiming.size > 0) {
      await Promise.all([...this.#running.values()].map(({ ended }) => ended));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await Promise.all([this.#renewing, this.#notifier.settle()]);
  }

  async #claim(tx: Tx, pool: JobPool, ids: readonly string[]): Promise<{ readonly until: number }> {
    const { clock, runner } = this.#options;
    const allowedIds = pool === "executions" ? await this.#startableExecutions(tx.jobs, ids) : ids;
    const now = clock.now();
    await tx.jobs.claim(allowedIds, { by: runner, until: now + leaseMs, now });
    return { until: now + leaseMs };
  }

  /**
   * Runs inside the claiming transaction, so no other claim comes between and no target or cluster limit is exceeded.
   */
  async #startableExecutions(reads: JobReads, ids: readonly string[]): Promise<readonly string[]> {
    const by = this.#options.clock.now();
    const queued = await reads.listDue({ kinds: poolKinds("executions"), by, limit: maxExecutionsRead });
    const requestedIds = new Set(ids);
    const { go, blocked } = this.#order(this.#clearStale(queued, requestedIds));
    this.#notifier.tell(blocked);
    return go.map(({ id }) => id).filter((id) => requestedIds.has(id));
  }

  /**
   * Clears this process's claims on jobs that it is not running: the store went down between the commit and its answer.
   * Other processes must wait for such a claim to expire, but this one need not.
   */
  #clearStale(jobs: readonly QueuedJob[], claiming: ReadonlySet<string> = new Set()): readonly QueuedJob[] {
    const { runner } = this.#options;
    const isActive = (id: string): boolean => this.#running.has(id) || (this.#claiming.has(id) && !claiming.has(id));
    return jobs.map((job) => (job.claim?.by === runner && !isActive(job.id) ? { ...job, claim: null } : job));
  }

  #order(queued: readonly QueuedJob[]): TargetOrder {
    const { clock, limits } = this.#options;
    return orderByTarget(queued, {
      now: clock.now(),
      perCluster: limits.executionsPerCluster,
      slots: limits.executions,
    });
  }

  #start(pool: JobPool, job: QueuedJob): Promise<void> {
    const abort = new AbortController();
    if (this.#stopping.signal.aborted) abort.abort();
    const signals = { job: abort.signal, stop: this.#stopping.signal };
    const run = runJob(this.#options, job, signals);
    const recorded = run.then((again) => {
      const running = this.#running.get(job.id);
      if (running !== undefined) running.isOver = true;
      return this.#finishedJobs.put(job.id, again);
    });
    const ended = recorded.then(() => {
      this.#running.delete(job.id);
      this.#onJobEnded(pool);
    });
    this.#running.set(job.id, { lane: pool, abort, ended, isOver: false });
    return ended;
  }

  /** Renews the claims, and aborts jobs whose claim was lost because this process stalled too long. */
  async #renew(): Promise<void> {
    const { clock, log, store, runner } = this.#options;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await clock.wait(renewEveryMs, signal);
      const ids = [...this.#running.keys()];
      if (ids.length === 0 || signal.aborted) continue;
      try {
        const until = clock.now() + leaseMs;
        const kept = new Set(await store.transact((tx) => tx.jobs.renew(ids, { by: runner, until })));
        for (const id of ids) if (!kept.has(id)) this.#abortLost(id);
      } catch (error) {
        log.warn("claims could not be renewed", { error: error instanceof Error ? error : String(error) });
      }
    }
  }

  #abortLost(id: string): void {
    const running = this.#running.get(id);
    // It ended meanwhile: its row is gone, perhaps in the transaction just before this one.
    if (running === undefined || running.isOver) return;
    this.#options.log.warn("job was taken over by another process", { job: id });
    running.abort.abort();
  }
}
