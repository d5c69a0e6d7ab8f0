// The port that reads the validation results of datasets with one person's rights.
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Validation } from "../../../core/records/quality.ts";
import type { Refusal } from "../../../core/refusal.ts";

/** The CronJob that validates it. */
export interface Dataset {
  readonly ref: ObjectRef;
  readonly object: KubeObject;
}

export interface Validations {
  /** Newest first: results whose Jobs still exist, and stored results. */
  readonly ended: readonly Validation[];
  /** A Job that has not ended, and is no older than all of these. */
  readonly running: string | null;
}

export interface Datasets {
  /**
   * Reads the logs of Jobs that nobody has read yet, and stores their results. Refuses if the policy or the cluster
   * would not let the person read those logs, even for stored results.
   */
  validations(dataset: Dataset): Promise<Validations | Refusal>;
  /** Returns null if the result of a Job of this name could be read. */
  checkReadable(dataset: ObjectRef, job: string): Promise<Refusal | null>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly datasets: Datasets;
  }
}
