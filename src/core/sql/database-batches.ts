// The part of a database's port that runs one UPDATE or DELETE in ranges of a key.

import type { Refusal } from "../refusal.ts";
import type { BatchPlan } from "./batch-plan.ts";
import type { BatchRest } from "./batch-rest.ts";
import type { Batches, KeyValue, LastBatch } from "./batches.ts";
import type { RollbackCause, WriteJob } from "./database-writes.ts";
import type { SqlTable } from "./input.ts";
import type { SqlSession } from "./session.ts";
import type { SqlStatement } from "./statements.ts";

export interface DatabaseBatches {
  /** Reads only the catalog. Refuses what would mean something else in batches. `tables` are all that it reaches. */
  plan(statement: SqlStatement, tables: readonly SqlTable[], session?: SqlSession): Promise<BatchPlan | Refusal>;
  /** Runs batches on one connection, each in its own transaction. It never tries one again. */
  run(job: BatchJob): Promise<BatchEnd>;
  /** Counts the rows that the statement would change now, in a read-only transaction. */
  countMatching(job: CountJob): Promise<MatchingRows>;
  /** Null if the monitoring login can't see them. */
  readStandbys(signal: AbortSignal): Promise<readonly StandbyLag[] | null>;
}

export interface CountJob extends Pick<BatchJob, "requestId" | "sql" | "signal" | "plan"> {
  /** As in `Batches`. */
  readonly last: KeyValue;
}

export type MatchingRows =
  /** `aboveLast` of them have a key that no batch has looked at. `testsSetColumn`: the condition names a column that it sets. */
  | { readonly kind: "counted"; readonly rows: number; readonly aboveLast: number; readonly testsSetColumn: boolean }
  /** Its condition may call code, which was approved only for the batches. */
  | { readonly kind: "runs-code" }
  | { readonly kind: "no-answer" };

export interface StandbyLag {
  readonly behindBytes: number;
  readonly lagMs: number;
}

export interface BatchJob
  extends Pick<WriteJob, "requestId" | "sql" | "clock" | "signal" | "idleLimitMs" | "onReport"> {
  readonly plan: BatchPlan;
  /** The rows of the table in one range. */
  readonly rows: number;
  /** What has surely committed. */
  readonly done: Batches | null;
  /** What the request that it continues has left. Without it, the first batch starts at the lowest key. */
  readonly rest?: BatchRest | undefined;
  /** Called for each batch, with its locks held. COMMIT is sent only after null. A text says why not. */
  beforeCommit(batch: LastBatch): Promise<string | null>;
  /** Called after each commit, outside any transaction. The next batch waits for it. */
  afterCommit(done: Batches): Promise<void>;
}

export type BatchEnd =
  | { readonly kind: "finished" }
  | { readonly kind: "unreachable"; readonly message: string }
  /** Of the last batch alone. */
  | { readonly kind: "rolled-back"; readonly cause: RollbackCause }
  | { readonly kind: "in-doubt"; readonly cause: RollbackCause; readonly batch: LastBatch }
  /** The database may no longer be where `done` says. */
  | { readonly kind: "unknown"; readonly why: string };
