// Runbooks, their runs and schedules: what verbs ask of them, and what the store keeps.
import type { Asking } from "../verbs/action.ts";
import type { RequestId } from "../ids.ts";
import type { Person } from "../person.ts";
import type { Calendar } from "../policy/policy.ts";
import type { ProcedureChange, Repeat } from "../records/procedure.ts";
import type { Refusal } from "../refusal.ts";
import type { RiskFact } from "../policy/risk.ts";
import type { Run, RunState, Schedule, StepResult } from "../records/run.ts";
import type { Runbook } from "../runbooks/runbook.ts";

export interface Procedures {
  /** As they are accepted now. */
  runbooks(): readonly Runbook[];
  calendars(): readonly Calendar[];
  /** Every step with what it would do now, read as the account. Changes nothing. */
  rehearse(runbook: Runbook, values: Readonly<Record<string, string>>, asking: Asking): Promise<Rehearsed | Refusal>;
  /** Steps that a verb has put together. The asker must be able to request each, and they run as the account of schedules. */
  rehearseCommands(title: string, steps: readonly TypedStep[], asking: Asking): Promise<Rehearsed | Refusal>;
  rehearseSchedule(repeat: Repeat, asking: Asking): Promise<Rehearsed | Refusal>;
  readonly runs: Pick<RunReads, "get" | "list">;
  /** With the output of Jobs only where this person may read logs. */
  results(run: string, person: Person): Promise<readonly StepResult[]>;
  readonly schedules: ScheduleReads;
  /** These three are for the requester and for whoever could approve. `step` counts from 1. */
  confirm(run: string, by: Person, step: number | null): Promise<Run | Refusal>;
  stop(run: string, by: Person): Promise<Run | Refusal>;
  unschedule(id: RequestId, by: Person): Promise<Schedule | Refusal>;
}

/** A failure stops the run. */
export interface TypedStep {
  readonly name: string;
  readonly role: "step" | "finally";
  readonly command: string;
  /** In place of the channel's. */
  readonly cluster: string;
  readonly timeoutMs: number;
}

export interface Rehearsed {
  readonly change: ProcedureChange;
  readonly risks: readonly RiskFact[];
}

export interface RunReads {
  get(id: string): Promise<Run | null>;
  /** The newest first. */
  list(filter: {
    readonly states?: readonly RunState[];
    readonly request?: RequestId;
    readonly limit: number;
  }): Promise<readonly Run[]>;
  /** In their order: all, or the one at this position. */
  results(run: string, position?: number): Promise<readonly StepResult[]>;
}

export interface RunWrites {
  /** In place of what is stored: transactions run one at a time, so compare its revision in the same one. */
  put(run: Run): Promise<void>;
  /** Once for each position. */
  addResult(run: Run, result: StepResult): Promise<void>;
}

export interface ScheduleReads {
  get(id: RequestId): Promise<Schedule | null>;
  /** Those that have not ended, the next one first. */
  active(limit: number): Promise<readonly Schedule[]>;
  countActive(): Promise<number>;
}
