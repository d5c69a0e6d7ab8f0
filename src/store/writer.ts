// Runs SQLite transactions one at a time, with group commit for those that write without reading.
import { AsyncLocalStorage } from "node:async_hooks";
import { StoreUnavailable } from "../core/ports/store.ts";
import type { AuditHead } from "./backend.ts";
import { Batches } from "./batches.ts";
import { RowCache } from "./row-cache.ts";
import { Transaction } from "./transaction.ts";
import type { WorkerClient } from "./worker-client.ts";

/**
 * Transactions are serialised. One whose statements need no answer never goes to the disk by itself: its statements join
 * those of its neighbours, and all are committed together while the next ones gather. Whoever awaits `transact` waits for
 * that commit.
 */
export class Writer {
  readonly #worker: WorkerClient;
  readonly #batches: Batches;
  readonly #inside = new AsyncLocalStorage<{ over: boolean }>();
  #last: Promise<void> = Promise.resolve();
  /** The log's head as the last transaction leaves it, once its batch is committed; null when it must be read. */
  #head: AuditHead | null = null;
  /** Cached as long as the head is, which is safe since no other process has the file open. */
  readonly #rows = new RowCache();

  constructor(worker: WorkerClient) {
    this.#worker = worker;
    this.#batches = new Batches(worker, () => this.#forget());
  }

  async transact<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    if (this.#inside.getStore()?.over === false) throw new Error("a transaction was asked for inside a transaction");
    const leave = await this.#enter();
    let committed: Promise<void> | null = null;
    let value: T;
    const mark = { over: false };
    const transaction = new Transaction(this.#worker, this.#batches, this.#head, this.#rows);
    try {
      value = await this.#inside.run(mark, () => work(transaction));
      mark.over = true;
      committed = transaction.isOpen ? await transaction.commit() : this.#batches.add(transaction.close());
      this.#head = transaction.head;
      transaction.rows.share();
    } catch (error) {
      await transaction.rollBack();
      if (error instanceof StoreUnavailable || transaction.isOpen) this.#forget();
      throw error;
    } finally {
      mark.over = true;
      leave();
    }
    await committed;
    return value;
  }

  /** Resolves when what was begun before is committed or has failed. */
  async settle(): Promise<void> {
    const leave = await this.#enter();
    leave();
    await this.#batches.settle();
  }

  /** Checkpoints the WAL into the database and truncates it. Throws if another reader is active. */
  async overwrite(): Promise<void> {
    const leave = await this.#enter();
    try {
      await this.#batches.settle();
      const checkpoint = { sql: "PRAGMA wal_checkpoint(TRUNCATE)", params: [] };
      const [done] = await this.#worker.send({ to: "writer", begin: false, end: "none", statements: [checkpoint] });
      if (done?.rows[0]?.busy !== 0)
        throw new Error("the journal could not be emptied: something else reads the database");
    } finally {
      leave();
    }
  }

  #forget(): void {
    this.#head = null;
    this.#rows.clear();
  }

  async #enter(): Promise<() => void> {
    const before = this.#last;
    let leave: () => void = () => undefined;
    this.#last = new Promise((resolve) => {
      leave = resolve;
    });
    await before;
    return leave;
  }
}
