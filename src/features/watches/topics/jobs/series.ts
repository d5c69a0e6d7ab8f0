// Types for the runs that share one message: those of a CronJob, a Spark schedule, a backup schedule or a database.
import type { ObjectRef } from "../../../../core/kube/kube.ts";
import type { Live } from "../../../../kubernetes/live/live.ts";

export interface Run {
  readonly name: string;
  /** `waiting`: it exists, but nothing shows that its work has begun. */
  readonly outcome: "waiting" | "running" | "succeeded" | "failed";
  readonly startedAt: number;
  /** null until it ends. */
  readonly endedAt: number | null;
  /** Whole sentences about how it ended, or what it waits for. */
  readonly message: string;
  /** Absent once the run's object is deleted. */
  readonly live?: Live;
}

/** When a controller should start runs. */
export interface Timetable {
  readonly schedule: string;
  /** "" for the controller's own zone. */
  readonly zone: string;
  /** The last start, by the controller's record; 0 if there was none. */
  readonly lastStart: number;
  /** When the object was created or last edited. No start before this time was due under this schedule. */
  readonly editedAt: number;
  /** The next start, where the controller records it. */
  readonly planned?: number;
  /** The controller starts no run until the previous one has ended. */
  readonly forbidsOverlap: boolean;
  /** How much later than its time a run may still start. */
  readonly deadlineMs: number;
  /** How long the controller may take to notice that a run is due. */
  readonly graceMs: number;
}

export interface Series {
  /** The same for all its runs, and for an object that takes over its name. */
  readonly key: string;
  readonly kind: "job" | "spark" | "backup" | "validation";
  /** The word for the series in messages, such as `CronJob` or `Backup`. */
  readonly noun: string;
  readonly name: string;
  /** The object that starts the runs, or the newest run if there is none. */
  readonly source: Live;
  /** The object to run it again from; null if there is none. */
  readonly start: ObjectRef | null;
  readonly runs: readonly Run[];
  /** The last success that a status records, whose run may be gone; 0 if none. */
  readonly succeededAt: number;
  /** Empty while it is suspended. */
  readonly timetables: readonly Timetable[];
  readonly isSuspended: boolean;
  /** A sentence that says why the series fails regardless of its runs. */
  readonly trouble: string | null;
  /** Nothing starts its runs, so an old failure is not reported. */
  readonly isUnscheduled: boolean;
  /** A controller deletes the source after some time, so its deletion does not mean that the failure is fixed. */
  readonly expires: boolean;
}

export const seriesKey = (resource: string, namespace: string | null, name: string): string =>
  `${resource}/${namespace}/${name}`;

export const hasEnded = ({ outcome }: Run): boolean => outcome === "succeeded" || outcome === "failed";
