// The interface of a job queue. It only has to tell one process, at a given time, to check a job.
import type { JobLimits } from "../core/ports/jobs.ts";
import type { Log } from "../core/ports/log.ts";
import type { JobPool } from "./pools.ts";

/** A hint to check a job at its due time. It may be lost, and it may arrive twice. */
export interface Hint {
  readonly id: string;
  readonly dueAt: number;
}

export interface Queue {
  /** Throws if the queue does not accept them. A duplicate of a waiting hint is ignored. */
  add(pool: JobPool, hints: readonly Hint[], now: number): Promise<void>;
  /** Throws when the queue would not take anything now. */
  check(): Promise<void>;
  /** Waits briefly for active hints, then closes. Never rejects. */
  close(): Promise<void>;
}

export interface QueueDeps {
  /** Resolves when the hint is handled. Called with the pool's concurrency. Never rejects. */
  readonly take: (pool: JobPool, hint: Hint) => Promise<void>;
  readonly limits: JobLimits;
  readonly log: Log;
}

export interface QueueSource {
  /** The queue's address, without secrets. */
  readonly what: string;
  /** Throws when it cannot be reached or used now. */
  open(deps: QueueDeps): Promise<Queue>;
}

/** Adds a timeout to a promise that may hang forever. */
export async function withDeadline<T>(ms: number, operation: string, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${operation}: no answer within ${ms} ms`)), ms);
  });
  // A rejection after the deadline is ignored.
  work.catch(() => undefined);
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
