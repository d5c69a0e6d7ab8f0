// Feeds one job pool's queue from the store: new jobs at once, and due, unclaimed jobs by a periodic sweep.
// A new job that is due starts in this process if it can, which saves the queue's work.
import { AsyncLocalStorage } from "node:async_hooks";
import type { JobsOptions } from "../core/ports/jobs.ts";
import type { Job, QueuedJob } from "../core/ports/store.ts";
import type { HintConsumer } from "./hint-consumer.ts";
import type { JobPool } from "./pools.ts";
import type { Hint } from "./queue.ts";
import type { QueueConnection } from "./queue-connection.ts";
import type { JobRunner } from "./runner.ts";

export interface FeederTimes {
  /** The longest time until a job is found that nobody announced. */
  readonly sweepMs: number;
  /** A job overdue by this long is started here if a slot is free, without waiting for the queue. */
  readonly waitLimitMs: number;
  /** Jobs due later than this stay only in the store, where most are dropped before their time. More than `sweepMs`. */
  readonly horizonMs: number;
}

export const defaultFeederTimes: FeederTimes = { sweepMs: 5_000, waitLimitMs: 4_000, horizonMs: 7_000 };

const afterFaultMs = 1_000;
const batchSize = 1_000;
/** If slots become free at least this often, due jobs wait here for one, because the queue costs more than a short job. */
const turnoverMs = 1_000;
/** Nothing announces the end of a run in another process, so a job that must then run again is polled for. */
const rerunPollMs = 500;

export interface FeederParts {
  readonly options: JobsOptions;
  readonly work: JobRunner;
  readonly hintConsumer: HintConsumer;
  readonly connection: QueueConnection;
  readonly times: FeederTimes;
}

export class Feeder {
  readonly #parts: FeederParts;
  readonly #pool: JobPool;
  /** When each hint was added, so that a waiting hint is not added again at every sweep. */
  readonly #addedAt = new Map<string, number>();
  /** A job does not inherit the trace or the priority of the command that stored it. */
  readonly #inCleanContext = AsyncLocalStorage.snapshot();
  /** Jobs that were stored while this process ran them. Their hints come too early. */
  readonly #storedWhileRunning = new Set<string>();
  #toAdd: Job[] = [];
  #adding: Promise<void> | null = null;
  #sleep = new AbortController();
  #isNudged = false;
  /** A slot has become free while jobs were waiting. Their hints may have been consumed already. */
  #hasFreedSlot = false;
  #hasWaitingJobs = false;
  #lastEndAt = Number.NEGATIVE_INFINITY;
  #wakesAt = Number.POSITIVE_INFINITY;

  constructor(parts: FeederParts, pool: JobPool) {
    this.#parts = parts;
    this.#pool = pool;
  }

  /** Polls the store now. */
  look(): void {
    this.#isNudged = true;
    this.#sleep.abort("nudged");
  }

  /** A job of this pool ended, so jobs that waited for its target or its slot may start. */
  ended(): void {
    const { hintConsumer, connection, options, work } = this.#parts;
    this.#lastEndAt = options.clock.now();
    const reruns = [...this.#storedWhileRunning].filter((id) => !work.has(id));
    for (const id of reruns) this.#storedWhileRunning.delete(id);
    const isMissed = hintConsumer.hasMissed(this.#pool) || reruns.length > 0;
    if (this.#pool !== "executions" && !isMissed && !this.#hasWaitingJobs && connection.state.kind !== "away") return;
    this.#hasFreedSlot = true;
    this.look();
  }

  put(jobs: readonly Job[]): void {
    const { options, times } = this.#parts;
    const now = options.clock.now();
    // The clock passed the timer: the machine slept, or the clock was set.
    if (now >= this.#wakesAt) this.look();
    for (const job of jobs) {
      if (job.dueAt <= now) void this.#inCleanContext(() => this.#startHere(job));
      else if (job.dueAt <= now + times.horizonMs) this.#addSoon(job);
    }
  }

  async #startHere(job: Job): Promise<void> {
    const { hintConsumer, work } = this.#parts;
    if (work.has(job.id)) this.#storedWhileRunning.add(job.id);
    const hasRoom = work.room(this.#pool) > 0;
    if (hasRoom && (await hintConsumer.start(this.#pool, job.id))) return;
    // Another process may be running it. That one polls after each execution, but not after other jobs.
    if (hasRoom && this.#pool !== "executions" && !this.#storedWhileRunning.has(job.id) && work.room(this.#pool) > 0)
      this.look();
    if (!this.#keepsDueJobs()) return this.#addSoon(job);
    // The round sets a short timer, in case no further slot becomes free. A running round may have missed this job.
    const isInRound = this.#wakesAt === Number.POSITIVE_INFINITY;
    if (isInRound || !this.#hasWaitingJobs || work.room(this.#pool) > 0) this.look();
  }

  #keepsDueJobs(): boolean {
    return this.#pool === "people" && Math.abs(this.#parts.options.clock.now() - this.#lastEndAt) < turnoverMs;
  }

  #addSoon(job: Job): void {
    this.#toAdd.push(job);
    this.#adding ??= this.#addAll();
  }

  /** Jobs that arrive during an add go together in the next one. */
  async #addAll(): Promise<void> {
    await Promise.resolve();
    while (this.#toAdd.length > 0) await this.#add(this.#toAdd.splice(0, batchSize));
    this.#adding = null;
  }

  async loop(): Promise<void> {
    const { options, work } = this.#parts;
    while (!work.signal.aborted) {
      this.#sleep = new AbortController();
      this.#isNudged = false;
      let until = options.clock.now() + afterFaultMs;
      try {
        until = await this.#round();
      } catch (error) {
        options.log.warn("due jobs could not be read", { error: error instanceof Error ? error : String(error) });
      }
      this.#wakesAt = until;
      const sleepMs = until - options.clock.now();
      if (!this.#isNudged && sleepMs > 0) await options.clock.wait(sleepMs, this.#sleep.signal);
      this.#wakesAt = Number.POSITIVE_INFINITY;
    }
  }

  async #round(): Promise<number> {
    const { options, work, connection, times } = this.#parts;
    const now = options.clock.now();
    const startsAll = this.#hasFreedSlot || connection.state.kind === "away";
    this.#hasFreedSlot = false;
    const queued = await work.startable(this.#pool, now + times.horizonMs, batchSize);
    const free = queued.filter(({ id, claim }) => !work.has(id) && (claim === null || claim.until <= now));
    const keepsDueJobs = this.#keepsDueJobs();
    const due = free.filter(({ dueAt }) => dueAt <= now);
    const startHere = due.filter(
      ({ dueAt, rerunAt }) => startsAll || keepsDueJobs || rerunAt !== undefined || now - dueAt >= times.waitLimitMs,
    );
    this.#hasWaitingJobs = due.length > Math.min(startHere.length, work.room(this.#pool));
    const started = await work.begin(
      this.#pool,
      startHere.slice(0, Math.max(0, work.room(this.#pool))).map(({ id }) => id),
    );
    const rest = free.filter(({ id, dueAt }) => !started.has(id) && !(keepsDueJobs && dueAt <= now));
    this.#forget(queued, now);
    await this.#add(rest.filter((job) => this.#needsHint(job, now)));
    const wakesAt = this.#nextPollAt(queued, now);
    return keepsDueJobs && this.#hasWaitingJobs ? Math.min(wakesAt, now + turnoverMs) : wakesAt;
  }

  /** The time of the next poll. While the queue is down, that is when the next job is due. */
  #nextPollAt(queued: readonly QueuedJob[], now: number): number {
    const { connection, times } = this.#parts;
    const awaitsRerun = queued.some(({ claim, rerunAt = Infinity }) => claim !== null && rerunAt <= now);
    const sweepAt = now + (awaitsRerun ? Math.min(rerunPollMs, times.sweepMs) : times.sweepMs);
    if (connection.state.kind !== "away") return sweepAt;
    const next = Math.min(...queued.map(({ dueAt }) => dueAt).filter((dueAt) => dueAt > now));
    return Math.min(sweepAt, next);
  }

  async #add(jobs: readonly Hint[]): Promise<void> {
    if (jobs.length === 0) return;
    const { options, connection } = this.#parts;
    const now = options.clock.now();
    for (const job of jobs) this.#addedAt.set(hintKey(job), now);
    const hints = jobs.map(({ id, dueAt }) => ({ id, dueAt }));
    if (await connection.add(this.#pool, hints)) return;
    for (const job of jobs) this.#addedAt.delete(hintKey(job));
    if (jobs.some(({ dueAt }) => dueAt <= now)) this.#pollIfRoom();
  }

  /** Jobs that the queue did not take start here at once, but a full pool is not polled over and over. */
  #pollIfRoom(): void {
    if (this.#parts.work.room(this.#pool) > 0) this.look();
  }

  /** True if it was never added, or may be lost: due, added long ago, and not taken although slots are free. */
  #needsHint(job: Hint, now: number): boolean {
    const addedAt = this.#addedAt.get(hintKey(job));
    if (addedAt === undefined) return true;
    const { times, work } = this.#parts;
    return work.room(this.#pool) > 0 && job.dueAt <= now && now - Math.max(addedAt, job.dueAt) >= times.sweepMs;
  }

  /** Forgets the hints of finished jobs. */
  #forget(queued: readonly Hint[], now: number): void {
    const keys = new Set(queued.map(hintKey));
    for (const [key, at] of this.#addedAt)
      if (!keys.has(key) && now - at > this.#parts.times.sweepMs) this.#addedAt.delete(key);
  }
}

function hintKey({ id, dueAt }: Hint): string {
  return `${id}@${dueAt}`;
}
