// The ports for runbooks, their runs and schedules: operations for verbs, and reads and writes in the store.

import type { RequestId } from "../ids.ts";
import type { Run, RunState, Schedule, StepResult } from "../records/run.ts";

export interface RunWrites {
  /** Replaces the stored run. Transactions run one at a time, so compare its revision in the same one. */
  put(run: Run): Promise<void>;
  /** Call it once for each position. */
  addResult(run: Run, result: StepResult): Promise<void>;
}

export interface RunReads {
  get(id: string): Promise<Run | null>;
  /** The newest first. */
  list(filter: {
    readonly states?: readonly RunState[];
    readonly request?: RequestId;
    readonly limit: number;
  }): Promise<readonly Run[]>;
  /** Returns all results in order, or the one at this position. */
  results(run: string, position?: number): Promise<readonly StepResult[]>;
}

export interface ScheduleReads {
  get(id: RequestId): Promise<Schedule | null>;
  /** Lists the schedules that have not ended, the next one first. */
  active(limit: number): Promise<readonly Schedule[]>;
  countActive(): Promise<number>;
}
