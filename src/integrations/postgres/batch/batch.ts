// One batch, from BEGIN to COMMIT: a write that finds its own range, and adds its counts to those before it.

import { distinct } from "../../../core/lists.ts";
import { type Batches, countOwnRows } from "../../../core/sql/batches.ts";
import type { BatchEnd, BatchJob } from "../../../core/sql/database-batches.ts";
import type { ChangedRows, RollbackCause, TransactionId } from "../../../core/sql/database-writes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Connector, Session } from "../port.ts";
import { type Counts, toChangedRows } from "../write/count.ts";
import { findRunChange } from "../write/outcome.ts";
import type { Write } from "../write/reach.ts";
import { runInSession } from "../write/run.ts";
import type { Ran, Script } from "../write/statements.ts";
import type { Transaction } from "../write/transaction.ts";
import { changeRange } from "./change-range.ts";
import { countOlderRows, findNextRange, noRange } from "./next-range.ts";
import { rangeCondition } from "./range.ts";
import { type CheckedSchema, checkSchema, tableChanged } from "./schema.ts";
import type { BatchStatement } from "./statement.ts";

export interface BatchRun {
  readonly connector: Connector;
  readonly job: BatchJob;
  readonly statement: SqlStatement;
  readonly parts: BatchStatement;
}

export interface Position {
  readonly done: Batches | null;
  readonly schema: CheckedSchema | null;
}

type Committed = Position & { readonly kind: "committed"; readonly done: Batches };

const staleStore =
  "Many of the next rows were written after the last batch that the bot's store knows. If that store is an older copy, they are done already.";

export class Batch {
  readonly #run: BatchRun;
  readonly #before: Batches | null;
  #schema: CheckedSchema | null;
  #next = noRange;
  #ownRows = 0;
  #warnings = 0;
  #caveats: readonly string[] = [];
  /** Why the database may not be where the earlier batches left it. */
  #doubt: string | null = null;
  #after: Batches | null = null;

  constructor(run: BatchRun, { done, schema }: Position) {
    this.#run = run;
    this.#before = done;
    this.#schema = schema;
  }

  async run(session: Session): Promise<Committed | BatchEnd> {
    const end = await runInSession(session, {
      ...this.#toWrite(),
      runStatements: (transaction, script) => this.#change(transaction, script),
      findUnapproved: (transaction, write, counts) => this.#check(transaction, write, counts),
    });
    if (this.#doubt !== null) return { kind: "unknown", why: this.#doubt };
    if (end.kind === "not-started") return { kind: "unreachable", message: end.message };
    if (end.kind === "rolled-back") return end;
    if (this.#after === null) throw new Error("a batch sent COMMIT without its checks");
    const after = { ...this.#after, warnings: this.#warnings };
    if (end.kind === "committed") return { kind: "committed", done: after, schema: this.#schema };
    return { kind: "in-doubt", cause: end.cause, batch: { before: this.#before, after } };
  }

  #toWrite(): Write {
    const { connector, job, statement } = this.#run;
    const maxRows = (job.sql.maxRows ?? 0) - (this.#before?.changed.total ?? 0);
    return {
      ...job,
      connector,
      statements: [statement],
      sql: { ...job.sql, maxRows, timeoutMs: job.plan.timeoutMs },
      onReport: (report) => {
        job.onReport?.(report);
        this.#warnings = (this.#before?.warnings ?? 0) + report.notices.warnings;
        this.#caveats = report.caveats ?? this.#caveats;
      },
      beforeCommit: (transaction, changed) => this.#record(transaction, changed),
    };
  }

  async #change(transaction: Transaction, script: Script): Promise<Ran | RollbackCause> {
    const { job, statement, parts } = this.#run;
    this.#next = await findNextRange(transaction, job, this.#before);
    const { range } = this.#next;
    const condition = range
      ? rangeCondition({ ...job.plan, table: parts.alias }, range)
      : { text: "false", values: [] };
    const id = statement.command === "UPDATE" ? this.#before?.resumedAfter : undefined;
    const check = range === null || id === undefined ? null : { range, id };
    const older = check === null ? 0 : await countOlderRows(transaction, job, check);
    const ran = await changeRange(transaction, script, { statement, start: parts.start, condition });
    if (ran.kind !== "ran") return ran;
    this.#ownRows = ran.rows;
    if (check === null || ran.rows === 0) return ran;
    // A batch that the store has lost wrote all of these rows. The application writes a few.
    const changedOlder = older - (await countOlderRows(transaction, job, check));
    if (changedOlder <= ran.rows / 2) this.#doubt = staleStore;
    return ran;
  }

  async #check(transaction: Transaction, write: Write, counts: Counts): Promise<RollbackCause | null> {
    const schema = await checkSchema(transaction, { write, plan: this.#run.job.plan, counts, known: this.#schema });
    if (schema.kind !== "checked") return schema;
    const position = this.#before ?? this.#run.job.rest;
    if (position !== undefined && position.ordering !== schema.ordering) return tableChanged;
    this.#schema = schema;
    const own = toChangedRows(new Map([...counts].filter(([id]) => schema.ids.includes(id))), []);
    if (own.total === this.#ownRows) return null;
    const message = "A trigger, function or cascade also wrote to the table itself, so a row could change twice.";
    return { kind: "refused", message };
  }

  async #record(transaction: TransactionId, changed: ChangedRows): Promise<string | null> {
    const before = this.#before;
    const change = before && findRunChange(before.transaction, transaction);
    if (change !== null) this.#doubt = `${change}, so committed batches may be lost.`;
    if (this.#doubt !== null) return this.#doubt;
    if (this.#schema === null) throw new Error("a batch reached its commit without a check of the schema");
    this.#after = {
      count: (before?.count ?? 0) + 1,
      changed: before === null ? changed : addChanged(before.changed, changed),
      warnings: this.#warnings,
      caveats: distinct([...(before?.caveats ?? []), ...this.#caveats]),
      ownRows: (before === null ? (this.#run.job.rest?.ownRows ?? 0) : countOwnRows(before)) + this.#ownRows,
      reached: this.#next.reached,
      last: this.#next.last,
      ordering: this.#schema.ordering,
      tableRows: before?.tableRows || this.#schema.tableRows,
      transaction,
      ...(this.#ownRows === 0 && before?.resumedAfter !== undefined && { resumedAfter: before.resumedAfter }),
    };
    return this.#run.job.beforeCommit({ before, after: this.#after });
  }
}

function addChanged(first: ChangedRows, second: ChangedRows): ChangedRows {
  const byTable = Map.groupBy([...first.tables, ...second.tables], ({ table }) => table);
  const tables = [...byTable].map(([table, counts]) => {
    const sum = (key: "inserted" | "updated" | "deleted") => counts.reduce((total, count) => total + count[key], 0);
    return { table, inserted: sum("inserted"), updated: sum("updated"), deleted: sum("deleted") };
  });
  return { tables, total: first.total + second.total };
}
