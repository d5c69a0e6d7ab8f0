// Queues this process's writes to PostgreSQL on one connection, and commits the waiting ones together.
import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import type { Pool, PoolClient } from "pg";
import type { Log } from "../../core/ports/log.ts";
import { type ExpectedReads, StoreUnavailable } from "../../core/ports/store.ts";
import type { Transaction, Writes } from "../backend.ts";
import type { AuditLoss } from "../store-on.ts";
import type { LookUpCommit } from "./commit-outcome.ts";
import { AuditRecordsLost, Continuity } from "./continuity.ts";
import { toFault } from "./faults.ts";
import { type AccessMode, Round } from "./round.ts";
import { UnitOfWork } from "./transaction.ts";

export interface WriteQueueOptions {
  /** A pool of one connection. */
  readonly pool: Pool;
  readonly where: string;
  readonly mode: AccessMode;
  readonly log: Log;
  /** Finds out whether an unanswered commit succeeded. */
  readonly lookUp: LookUpCommit;
  /** Called before anything is written to an audit log that lost records which this process saw. */
  readonly wentBack: (loss: AuditLoss) => void;
}

/** The limit for one commit, because the other replicas wait meanwhile. */
const maxUnits = 200;

interface QueuedWork {
  /** Does the work, and returns a function to call once it is durable. */
  readonly run: (transaction: Transaction) => Promise<() => void>;
  readonly fail: (error: unknown) => void;
  readonly reads: ExpectedReads | undefined;
}

const isUrgent = ({ reads }: QueuedWork): boolean => reads?.isUrgent === true;

interface FinishedWork extends Pick<QueuedWork, "fail"> {
  readonly settle: () => void;
}

export class WriteQueue implements Writes {
  readonly #options: WriteQueueOptions;
  readonly #currentTransaction = new AsyncLocalStorage<{ over: boolean }>();
  readonly #continuity = new Continuity();
  #waiting: QueuedWork[] = [];
  #running: Promise<void> | null = null;

  constructor(options: WriteQueueOptions) {
    this.#options = options;
  }

  transact<T>(work: (transaction: Transaction) => Promise<T>, reads?: ExpectedReads): Promise<T> {
    if (this.#currentTransaction.getStore()?.over === false)
      return Promise.reject(new Error("a transaction was asked for inside a transaction"));
    // The work runs when the queue reaches it, in its caller's async context.
    const caller = new AsyncResource("transaction");
    return new Promise<T>((resolve, reject) => {
      const run = async (transaction: Transaction): Promise<() => void> => {
        const mark = { over: false };
        try {
          const value = await caller.runInAsyncScope(() => this.#currentTransaction.run(mark, () => work(transaction)));
          return () => resolve(value);
        } finally {
          mark.over = true;
        }
      };
      this.#waiting.push({ run, fail: reject, reads });
      this.#running ??= this.#run();
    });
  }

  async settle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    await Promise.resolve();
    while (this.#waiting.length > 0) await this.#runRound();
    this.#running = null;
  }

  async #runRound(): Promise<void> {
    const { pool, where, mode, log } = this.#options;
    let client: PoolClient | null = null;
    let round: Round;
    try {
      client = await pool.connect();
      round = await Round.begin(client, where, mode);
      await this.#continuity.look(client, round);
    } catch (error) {
      client?.release(true);
      if (error instanceof AuditRecordsLost) this.#options.wentBack(error.loss);
      const fault = toFault(error, where);
      log.error("database does not answer", { error: fault });
      // Everything that waited fails with this error. The next caller tries again.
      for (const { fail } of this.#waiting.splice(0)) fail(fault);
      return;
    }
    const done = await this.#runUnits(round);
    if (round.isGivenUp && !round.isLost) {
      client.release();
      // The other work in it had nothing to write.
      for (const { settle } of done) settle();
      return;
    }
    // A failure here loses the whole round. The commit is sent only after every statement changed the rows that it
    // must.
    await round.settle().catch(() => undefined);
    await this.#commit(round, client, done);
  }

  async #runUnits(round: Round): Promise<readonly FinishedWork[]> {
    const done: FinishedWork[] = [];
    // In a read-only store every write fails its round, and must not take along work that only reads.
    const limit = this.#options.mode === "read-only" ? 1 : maxUnits;
    let hasUrgent = false;
    for (let count = 0; count < limit && !round.isLost && !round.isGivenUp; count += 1) {
      // The oldest work always begins a round, so that a flood of urgent work can't starve it.
      const next: QueuedWork | undefined = count === 0 ? this.#waiting.shift() : this.#takeNext(hasUrgent);
      if (next === undefined) break;
      hasUrgent ||= isUrgent(next);
      const work = new UnitOfWork(round, () =>
        [next, ...this.#waiting.slice(0, maxUnits)].flatMap(({ reads }) => reads ?? []),
      );
      try {
        const settle = await next.run(work);
        await work.finish({ isLast: this.#waiting.length === 0 });
        done.push({ settle, fail: next.fail });
      } catch (error) {
        await work.rollBack();
        next.fail(error);
      }
    }
    return done;
  }

  /** Urgent work goes first, and is then committed. It would otherwise wait for the round trips of all other work. */
  #takeNext(hasUrgent: boolean): QueuedWork | undefined {
    const urgent = this.#waiting.findIndex(isUrgent);
    if (urgent !== -1) return this.#waiting.splice(urgent, 1)[0];
    return hasUrgent ? undefined : this.#waiting.shift();
  }

  async #commit(round: Round, client: PoolClient, done: readonly FinishedWork[]): Promise<void> {
    if (round.isLost) {
      client.release(true);
      const lost = new StoreUnavailable("the connection to the database was lost before anything was committed");
      const fault = round.why ?? lost;
      this.#options.log.error("transaction aborted", { error: fault });
      for (const { fail } of done) fail(fault);
      return;
    }
    try {
      await round.commit();
    } catch (error) {
      client.release(true);
      await this.#lookUp(round, done, error);
      return;
    }
    client.release();
    this.#continuity.committed(round.head);
    for (const { settle } of done) settle();
  }

  /** The commit got no answer. Its outcome is looked up, and the work is never repeated. */
  async #lookUp(round: Round, done: readonly FinishedWork[], error: unknown): Promise<void> {
    const { log, lookUp, where } = this.#options;
    log.warn("no answer to a commit: checking whether it was written", { why: toFault(error, where).message });
    const outcome = await lookUp(round.evidence);
    log.warn("result of the unanswered commit", { outcome });
    if (outcome === "committed") {
      this.#continuity.committed(round.head);
      for (const { settle } of done) settle();
      return;
    }
    const message = outcome === "not-committed" ? "nothing was written" : "it is unknown whether it was written";
    const fault = new StoreUnavailable(`the database ${where} did not answer to a commit: ${message}`, {
      cause: error,
    });
    for (const { fail } of done) fail(fault);
  }
}
