// The port to the job runner, for one process or several that share a queue.
// The store's rows are the only source of truth.
import type { Clock } from "./clock.ts";
import type { Log } from "./log.ts";
import type { Job, JobKind, Store } from "./store.ts";

/**
 * Runs a job. It is done when the promise resolves, unless it returns `againAt`. Throwing postpones it. It may run
 * again after a crash, so it must find out what was already done. The signal aborts when the bot stops, or when another
 * process took the job over because this one stalled.
 */
export type JobHandler = (job: Job, signal: AbortSignal) => Promise<undefined | { readonly againAt: number }>;

export type JobHandlers = Readonly<Record<JobKind, JobHandler>>;

/** Concurrency limits: for each kind of work in one process, and for executions on one cluster across all processes. */
export interface JobLimits {
  readonly executions: number;
  readonly executionsPerCluster: number;
  readonly recoveries: number;
  readonly ends: number;
  readonly people: number;
}

/** Why a due job has not started: another job is ahead of it on the same target, or its cluster or database is busy. */
export type JobWaitReason =
  | { readonly kind: "job"; readonly before: Job; readonly isUnderWay: boolean }
  | { readonly kind: "cluster"; readonly cluster: string; readonly underWay: number };

export interface JobsOptions {
  readonly store: Pick<Store, "transact" | "jobs">;
  readonly clock: Clock;
  readonly log: Log;
  readonly handlers: JobHandlers;
  readonly limits: JobLimits;
  /** This process, among all that run jobs of this store. */
  readonly runner: string;
  /** No other process can be running this store's jobs, so any claim that exists at start-up is stale. */
  readonly isAlone: boolean;
  /** Called whenever the job at the head of a queue gets a new reason to wait. */
  readonly waits?: (job: Job, behind: JobWaitReason) => Promise<void>;
}

export interface Jobs {
  /**
   * Wakes the runner after these jobs were committed or moved earlier. An empty list means that time may have passed.
   * Cheap, always safe and never required: a sweep finds them too.
   */
  nudge(put: readonly Job[]): void;
  /** Counts the jobs that wait for any process and those that run here. Throws the store's errors. */
  counts(): Promise<JobsStatus>;
  /** Returns the state of the queue. Without one, or while it is down, due jobs are found in the store. */
  queue(): QueueState;
  /** Accepts no new jobs, aborts the handlers' signal, and resolves when the running jobs have ended. */
  stop(): Promise<void>;
}

export interface JobsStatus {
  readonly all: number;
  /** Due and not claimed. */
  readonly due: number;
  readonly running: number;
  /** The oldest due time among the jobs that could start, or null. */
  readonly oldestDueAt: number | null;
}

export type QueueState =
  | { readonly kind: "none" }
  | { readonly kind: "ready"; readonly what: string }
  | { readonly kind: "away"; readonly what: string; readonly since: number; readonly says: string };
