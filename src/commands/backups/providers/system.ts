// A system that is backed up, whichever tool does it.
import { type Json, textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import { completionOf } from "../../../kubernetes/completion.ts";
import type { JobStatus } from "../../../kubernetes/job-status.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

export const backupLabel = "countersign.dev/backup";

/** What a backup can be started from. */
export const sourceKinds = [
  "cronjobs.batch",
  "schedules.velero.io",
  "clusters.postgresql.cnpg.io",
  "scheduledbackups.postgresql.cnpg.io",
];

export interface Attempt {
  readonly ref: ObjectRef;
  readonly outcome: JobStatus["kind"];
  /** What its age counts from, in ms. */
  readonly at: number;
  readonly expiresAt?: number;
}

export interface System {
  readonly name: string;
  /** It is shown as the first; of each annotation the first that is there counts. */
  readonly sources: readonly [Live, ...Live[]];
  /** What `backup` takes; null where nothing can start one. */
  readonly start: ObjectRef | null;
  readonly attempts: readonly Attempt[];
  /** All that is known about it could be read. */
  readonly isWhole: boolean;
  readonly isPaused: boolean;
  /** Why it is failing, whatever its attempts say. */
  readonly trouble?: string;
}

export interface Found {
  readonly systems: readonly System[];
  /** What could not be read, and why. */
  readonly gaps: readonly string[];
}

export const systemLabelOf = ({ object }: Live): string => textAt(object, "metadata", "labels", backupLabel);

/** A name in the object's namespace, to group by. */
export const keyOf = ({ ref }: Live, name = ref.name): string => `${ref.namespace}/${name}`;

export function timeAt(value: Json | undefined, ...path: readonly string[]): number | null {
  const ms = Date.parse(textAt(value, ...path));
  return Number.isNaN(ms) ? null : ms;
}

const createdAt = ({ object }: Live): number => timeAt(object, "metadata", "creationTimestamp") ?? 0;

export function attemptOf(live: Live, at: number | null): Attempt {
  return { ref: live.ref, outcome: completionOf(live.ref.kind, live.object).kind, at: at ?? createdAt(live) };
}

/** Of one or more. */
export const newestOf = (some: readonly Live[]): Live => some.reduce((a, b) => (createdAt(b) >= createdAt(a) ? b : a));

/** What a CronJob or a database says of its own last good backup, whose object may be gone. */
export function remembered({ ref, object }: Live, field: string): readonly Attempt[] {
  const at = timeAt(object, "status", field);
  return at === null ? [] : [{ ref, outcome: "succeeded", at }];
}
