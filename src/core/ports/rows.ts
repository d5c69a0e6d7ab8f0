// The port to a table that holds one JSON document for each id.

import type { Passkey } from "../records/passkey.ts";
import type { SlackAnswer } from "../records/slack-answer.ts";
import type { TemporaryChange } from "../records/temporary-change.ts";
import type { TimedEdit } from "../records/timed-edit.ts";
import type { Notice, Watch, WatchState } from "../records/watch.ts";
import type { WorkloadRecord } from "../records/workload-history.ts";

export interface RowReads<T> {
  get(id: string): Promise<T | null>;
  /** Ordered by id. */
  all(): Promise<readonly T[]>;
}

export interface RowWrites<T> extends RowReads<T> {
  /** Replaces the row with the same id. */
  put(row: T): Promise<void>;
  remove(id: string): Promise<void>;
}

/** The store's tables of this kind, each with its document. */
interface Documents {
  readonly passkeys: Passkey;
  readonly slackAnswers: SlackAnswer;
  readonly temporaryChanges: TemporaryChange;
  readonly timedEdits: TimedEdit;
  readonly watches: Watch;
  readonly watchNotices: Notice;
  readonly watchStates: WatchState;
  readonly workloads: WorkloadRecord;
}

export type TableReads = { readonly [K in keyof Documents]: RowReads<Documents[K]> };
export type TableWrites = { readonly [K in keyof Documents]: RowWrites<Documents[K]> };
