// The validations of datasets, as one person may read them.
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Validation } from "../../../core/records/quality.ts";
import type { Refusal } from "../../../core/refusal.ts";

/** The CronJob that validates it. */
export interface Dataset {
  readonly ref: ObjectRef;
  readonly object: KubeObject;
}

export interface Validations {
  /** Newest first: those whose Jobs are there, and those that were kept. */
  readonly ended: readonly Validation[];
  /** A Job that has not ended, and is no older than all of these. */
  readonly running: string | null;
}

export interface Datasets {
  /**
   * Reads the logs of Jobs that nobody has read yet, and keeps their results. Refused where the policy or the cluster would not
   * let the person read those logs, also for results that were kept.
   */
  validations(dataset: Dataset): Promise<Validations | Refusal>;
  /** Whether the result of a Job of this name could be read; null if so. */
  whyUnreadable(dataset: ObjectRef, job: string): Promise<Refusal | null>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly datasets: Datasets;
  }
}
