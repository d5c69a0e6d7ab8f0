// One PostgreSQL transaction (a round), in which several units of work run in turn and are committed together.
import type { PoolClient } from "pg";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { AuditHead } from "../backend.ts";
import type { Statement, StatementResult } from "../worker-messages.ts";
import { faultOf } from "./faults.ts";
import { command, corked, send } from "./send.ts";

/** The facts that show afterwards whether a round was committed. */
export interface CommitEvidence {
  /** The round's own transaction, as `pg_xact_status` knows it. */
  readonly transaction: string;
  /** The newest record that it appended; null when it appended none. */
  readonly record: { readonly seq: number; readonly hash: string } | null;
}

/**
 * The first statement locks the audit log's head row until the transaction ends, so only one replica writes at a time.
 * It also turns `synchronous_commit` on if it is off; stronger settings, for standbys, stay as they are.
 */
const lockAuditHead = command(`SELECT size, hash, pg_current_xact_id()::text AS transaction,
    CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END AS durable
  FROM audit_head WHERE id = 1 FOR UPDATE`);
export const beginWrite: readonly Statement[] = [
  command("BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE"),
  lockAuditHead,
];

export class Round {
  readonly #client: PoolClient;
  readonly #where: string;
  readonly #transaction: string;
  readonly #began: AuditHead;
  #head: AuditHead;
  #pending: Statement[] = [];
  #isUntouched = true;
  #isGivenUp = false;
  #isLost = false;
  #why: Error | null = null;

  private constructor(client: PoolClient, where: string, row: StatementResult["rows"][number]) {
    this.#client = client;
    this.#where = where;
    this.#head = { size: Number(row.size), hash: String(row.hash) };
    this.#began = this.#head;
    this.#transaction = String(row.transaction);
  }

  /** Throws `StoreUnavailable` if it does not get the write lock in time. The connection is then unusable. */
  static async begin(client: PoolClient, where: string): Promise<Round> {
    const began = await send(client, beginWrite).catch((error: unknown) => {
      throw faultOf(error, where);
    });
    const row = began.at(-1)?.rows[0];
    if (row === undefined)
      throw new Error("the database has no head of the audit log: its tables were changed by hand");
    return new Round(client, where, row);
  }

  get head(): AuditHead {
    return this.#head;
  }

  /** Nothing was read or written in it yet, so a failure can roll it all back without losing other work. */
  get isUntouched(): boolean {
    return this.#isUntouched;
  }

  /** It was rolled back as a whole, and its connection is still usable. */
  get isGivenUp(): boolean {
    return this.#isGivenUp;
  }

  /** Nothing of it can be committed any more. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Why it was lost, where it was not the connection. */
  get why(): Error | null {
    return this.#why;
  }

  get evidence(): CommitEvidence {
    const { size, hash } = this.#head;
    const record = size === this.#began.size ? null : { seq: size - 1, hash };
    return { transaction: this.#transaction, record };
  }

  keepHead(head: AuditHead): void {
    this.#head = head;
  }

  /**
   * Buffers the statements of work that read nothing. They go with the next send, and their failure fails the round.
   */
  later(statements: readonly Statement[]): void {
    if (statements.length > 0) this.#isUntouched = false;
    this.#pending.push(...statements);
  }

  /** Throws `StoreUnavailable`, or an Error for a fault of ours. */
  async send(statements: readonly Statement[]): Promise<readonly StatementResult[]> {
    if (this.#isLost) throw new StoreUnavailable("what came before it in the same transaction could not be written");
    const pending = this.#pending;
    this.#pending = [];
    this.#isUntouched = false;
    // One after the other on the wire, without waiting in between.
    const [before, mine] = await corked(this.#client, () =>
      Promise.allSettled([send(this.#client, pending), send(this.#client, statements)]),
    );
    if (before.status === "rejected") {
      this.#isLost = true;
      this.#why = faultOf(before.reason, this.#where);
      throw new StoreUnavailable("what came before it in the same transaction could not be written", {
        cause: this.#why,
      });
    }
    return mine.status === "fulfilled" ? mine.value : this.#failed(mine.reason);
  }

  #failed(error: unknown): never {
    const fault = faultOf(error, this.#where);
    if (fault instanceof StoreUnavailable) this.#isLost = true;
    throw fault;
  }

  /** Rolls back a round whose only work failed. Never throws: a round that cannot be rolled back is lost. */
  async giveUp(): Promise<void> {
    this.#isGivenUp = true;
    await this.send([command("ROLLBACK")]).catch(() => {
      this.#isLost = true;
    });
  }

  /** Durable when it resolves. If it throws, the outcome is unknown. */
  async commit(): Promise<void> {
    await this.send([command("COMMIT")]);
  }

  /** Sends everything but the commit, so that row counts are checked before it. */
  async settle(): Promise<void> {
    if (this.#pending.length > 0) await this.send([]);
  }
}
