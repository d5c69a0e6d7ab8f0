// Finds the failed Jobs, CronJobs and Spark applications for `status`.
import { textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import { jobStatus } from "../../../kubernetes/job-status.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { hasFailed, scheduleOf, stateOf } from "../../../kubernetes/spark/state.ts";

export interface FailedRun {
  readonly object: ObjectRef;
  /** Continues a sentence that begins with the run's name. */
  readonly says: string;
}

const createdAt = ({ object }: Live): string => textAt(object, "metadata", "creationTimestamp");
const placeOf = ({ ref }: Live, name: string): string => `${ref.namespace}/${name}`;

/** Of the runs of one schedule, only the newest that has ended counts. */
function lastEnded(ended: readonly Live[], scheduleIn: (run: Live) => string): readonly Live[] {
  const series = Map.groupBy(ended, (run) => (scheduleIn(run) === "" ? run.ref.uid : placeOf(run, scheduleIn(run))));
  return [...series.values()].flatMap((runs) =>
    runs
      .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)) || b.ref.name.localeCompare(a.ref.name))
      .slice(0, 1),
  );
}

const cronOf = ({ object }: Live): string =>
  textAt(object, "metadata", "ownerReferences", 0, "kind") === "CronJob"
    ? textAt(object, "metadata", "ownerReferences", 0, "name")
    : "";

export function failedJobs(jobs: readonly Live[], crons: readonly Live[]): readonly FailedRun[] {
  const byPlace = new Map(crons.map((cron) => [placeOf(cron, cron.ref.name), cron]));
  const ended = jobs.filter(({ object }) => jobStatus(object).kind !== "running");
  return lastEnded(ended, cronOf).flatMap((job) => {
    const cron = byPlace.get(placeOf(job, cronOf(job)));
    // A CronJob may keep no Job that succeeded.
    const isOver = textAt(cron?.object, "status", "lastSuccessfulTime") > createdAt(job);
    if (jobStatus(job.object).kind !== "failed" || isOver) return [];
    return [
      cron === undefined ? { object: job.ref, says: "failed" } : { object: cron.ref, says: "failed in its last run" },
    ];
  });
}

export function failedSparkRuns(apps: readonly Live[]): readonly FailedRun[] {
  const ended = apps.filter(({ object }) => hasFailed(object) || stateOf(object) === "COMPLETED");
  return lastEnded(ended, ({ object }) => scheduleOf(object))
    .filter(({ object }) => hasFailed(object))
    .map(({ ref }) => ({ object: ref, says: "failed" }));
}
