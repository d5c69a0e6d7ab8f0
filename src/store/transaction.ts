// One SQLite transaction. Writes that need no result are buffered and sent with the next query that does.
import { type ExpectedReads, StoreUnavailable } from "../core/ports/store.ts";
import { moveHeadStatements, readAuditHead } from "./audit.ts";
import type { AuditHead } from "./backend.ts";
import type { CommitBatches } from "./batches.ts";
import { createDatabase, type Database } from "./dialect.ts";
import { type RowCache, TransactionRows } from "./row-cache.ts";
import type { WorkerClient } from "./worker-client.ts";
import type { Statement, StatementResult } from "./worker-messages.ts";

export class Transaction {
  /** For the store's `committed` listener, and for clearing cached reads. */
  readonly wrote = { audit: 0, jobs: 0, outbox: 0, delegations: 0 };
  readonly rows: TransactionRows;
  readonly #worker: WorkerClient;
  readonly #batches: CommitBatches;
  readonly #epoch: number;
  readonly #generation: number;
  #buffered: Statement[] = [];
  #open = false;
  #hasEnded = false;
  #broken = false;
  #head: AuditHead | null;
  #firstHead: AuditHead | null = null;
  #database: Database | null = null;

  constructor(worker: WorkerClient, batches: CommitBatches, head: AuditHead | null, cache: RowCache) {
    this.rows = new TransactionRows(cache);
    this.#worker = worker;
    this.#batches = batches;
    this.#epoch = worker.epoch;
    this.#generation = batches.generation;
    this.#head = head;
  }

  /** Whether the database has begun this transaction. */
  get isOpen(): boolean {
    return this.#open;
  }

  get head(): AuditHead | null {
    return this.#head;
  }

  /** Queries whose answer is needed; they see everything that the transaction wrote before. */
  get database(): Database {
    this.#database ??= createDatabase((statement) => this.ask(statement));
    return this.#database;
  }

  /** Queues writes whose results nobody needs. A statement's `mustChange` is still checked. */
  later(...statements: readonly Statement[]): void {
    this.#requireActive();
    this.#buffered.push(...statements);
  }

  laterTogether(first: Statement, second: Statement): void {
    this.later(first);
    this.later(second);
  }

  /** The log's head as this transaction sees it. */
  async readHead(): Promise<AuditHead> {
    this.#head ??= await readAuditHead(this.database);
    return this.#head;
  }

  moveHead(head: AuditHead): void {
    this.#firstHead ??= this.#head;
    this.#head = head;
  }

  /** The rows stay cached from one transaction to the next, so nothing is read ahead. */
  expectedReads(): readonly ExpectedReads[] {
    return [];
  }

  /** Ends a transaction that the database never began, and returns the statements to write. */
  close(): { readonly statements: readonly Statement[]; readonly generation: number } {
    this.#requireActive();
    this.#hasEnded = true;
    return { statements: this.#lastWrites(), generation: this.#generation };
  }

  /** Durable when it resolves. */
  async commit(): Promise<null> {
    this.#requireActive();
    this.#hasEnded = true;
    await this.#worker.send({ to: "writer", begin: false, end: "commit", statements: this.#lastWrites() });
    this.#open = false;
    return null;
  }

  /** Never throws. If the rollback fails, the worker rolls back when it answers again. */
  async rollBack(): Promise<void> {
    this.#hasEnded = true;
    if (!this.#open || this.#epoch !== this.#worker.epoch) return;
    await this.#worker.send({ to: "writer", begin: false, end: "rollback", statements: [] }).catch(() => undefined);
  }

  async ask(statement: Statement): Promise<StatementResult> {
    this.#requireActive();
    if (!this.#open) await this.#batches.settle();
    this.#requireActive();
    const begin = !this.#open;
    const statements = [...this.#buffered, statement];
    this.#buffered = [];
    this.#open = true;
    const results = await this.#worker
      .send({ to: "writer", begin, end: "none", statements })
      .catch((error: unknown) => {
        // The worker has rolled all of it back: going on would write the rest outside any transaction.
        this.#broken = true;
        throw error;
      });
    const last = results.at(-1);
    if (last === undefined) throw new Error("the database gave no result");
    return last;
  }

  #lastWrites(): readonly Statement[] {
    return [...this.#buffered, ...moveHeadStatements(this.#firstHead, this.#head)];
  }

  #requireActive(): void {
    if (this.#hasEnded) throw new Error("the transaction is over");
    if (this.#broken) throw new Error("the transaction was rolled back after a failed statement");
    if (this.#epoch !== this.#worker.epoch || this.#generation !== this.#batches.generation) {
      throw new StoreUnavailable("the transaction was given up: what came before it could not be written");
    }
  }
}
