// One unit of work in a shared PostgreSQL transaction (a round). If it fails, the round takes back only its writes.
import { type ExpectedReads, StoreUnavailable } from "../../core/ports/store.ts";
import { moveHeadStatements } from "../audit.ts";
import type { AuditHead, Transaction } from "../backend.ts";
import { createDatabase, type Database } from "../dialect.ts";
import { TransactionRows } from "../row-cache.ts";
import type { Statement, StatementResult } from "../worker-messages.ts";
import { postgres } from "./dialect.ts";
import { joinWrites } from "./join-writes.ts";
import type { Round } from "./round.ts";

const isWrite = ({ sql }: Statement): boolean => !/^select\b/i.test(sql);

export class UnitOfWork implements Transaction {
  readonly wrote = { audit: 0, jobs: 0, outbox: 0, delegations: 0 };
  readonly rows: TransactionRows;
  readonly expectedReads: () => readonly ExpectedReads[];
  readonly #round: Round;
  #unsent: Statement[] = [];
  /** The writes that it has sent. */
  readonly #sent: Statement[] = [];
  readonly #answers: Promise<unknown>[] = [];
  #hasEnded = false;
  #broken = false;
  #head: AuditHead;
  #database: Database | null = null;

  constructor(round: Round, expectedReads: () => readonly ExpectedReads[]) {
    this.#round = round;
    this.#head = round.head;
    this.rows = new TransactionRows(round.rows);
    this.expectedReads = expectedReads;
  }

  get database(): Database {
    this.#database ??= createDatabase((statement) => this.ask(statement), postgres);
    return this.#database;
  }

  later(...statements: readonly Statement[]): void {
    this.#requireActive();
    this.#unsent.push(...statements);
  }

  laterTogether(first: Statement, second: Statement): void {
    this.later({ sql: `WITH other AS (${first.sql}) ${second.sql}`, params: [...first.params, ...second.params] });
  }

  async ask(statement: Statement): Promise<StatementResult> {
    this.later(statement);
    const last = (await this.#send()).at(-1);
    if (last === undefined) throw new Error("the database gave no result");
    return last;
  }

  /** The round has locked the head's row, so nobody else can move it. */
  async readHead(): Promise<AuditHead> {
    return this.#head;
  }

  moveHead(head: AuditHead): void {
    this.#head = head;
  }

  /**
   * Sends the buffered writes, or hands them to the round if this unit has run no query. Only the commit remains.
   * The last work of a round writes the log's head with them, which saves the round a statement and a round trip.
   */
  async finish({ isLast }: { readonly isLast: boolean }): Promise<void> {
    this.#requireActive();
    this.#hasEnded = true;
    const storesHead = isLast && this.wrote.audit > 0;
    if (storesHead) this.#unsent.push(...moveHeadStatements(this.#round.storedHead, this.#head));
    if (this.#answers.length > 0 && this.#unsent.length > 0) await this.#send();
    this.#round.keep({ sent: this.#sent, unsent: joinWrites(this.#unsent), head: this.#head, storesHead });
    this.rows.share();
  }

  /** Never throws: if the work cannot be rolled back, the whole round is lost. */
  async rollBack(): Promise<void> {
    this.#hasEnded = true;
    // A query that is still running may yet fail, and abort the transaction.
    await Promise.allSettled(this.#answers);
    if (!this.#round.isLost && (this.#broken || this.#sent.length > 0)) await this.#round.takeBack();
  }

  #send(): Promise<readonly StatementResult[]> {
    const statements = joinWrites(this.#unsent);
    this.#unsent = [];
    this.#round.enter();
    this.#sent.push(...statements.filter(isWrite));
    const answer = this.#round.send(statements).catch((error: unknown) => {
      this.#broken = true;
      throw error;
    });
    this.#answers.push(answer);
    return answer;
  }

  #requireActive(): void {
    if (this.#hasEnded) throw new Error("the transaction is over");
    if (this.#broken) throw new Error("the transaction was rolled back after a failed statement");
    if (this.#round.isLost) throw new StoreUnavailable("the transaction was given up: the connection was lost");
  }
}
