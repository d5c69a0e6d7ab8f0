// Runs one job's handler, and works out whether and when the job runs again.

import { backoffMs } from "../core/async/backoff.ts";
import type { JobsOptions } from "../core/ports/jobs.ts";
import type { JobRetry, QueuedJob } from "../core/ports/store.ts";

const retryBackoff = { firstMs: 1_000, maxMs: 60_000 };

export interface Signals {
  /** Aborts this job: the bot stops, or another process took it over. */
  readonly job: AbortSignal;
  /** The bot stops. */
  readonly stop: AbortSignal;
}

/** Returns when to run the job again, or null if it is done. Never rejects. */
export async function runJob(
  { handlers, clock, log }: JobsOptions,
  job: QueuedJob,
  signals: Signals,
): Promise<JobRetry | null> {
  // An interrupted job has not failed: the next process runs it at once.
  const unchangedRetry = { at: job.dueAt, failures: job.failures };
  if (signals.stop.aborted) return unchangedRetry;
  try {
    const again = await handlers[job.kind](job, signals.job);
    return again === undefined ? null : { at: again.againAt, failures: 0 };
  } catch (error) {
    if (signals.stop.aborted) return unchangedRetry;
    const failures = job.failures + 1;
    const fault = error instanceof Error ? error : String(error);
    log.warn("job failed: retrying later", { job: job.id, request: job.request, failures, error: fault });
    return { at: clock.now() + backoffMs(failures - 1, retryBackoff), failures };
  }
}
