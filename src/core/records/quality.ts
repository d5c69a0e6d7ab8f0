// Types for data quality: stored validation results, and policy conditions on a dataset's gate.

/** Holds only names and counts, never a value from a table row. */
export interface Tally {
  readonly passed: number;
  readonly warned: number;
  /** Includes the checks that crashed or were skipped. */
  readonly failed: number;
  /** The first few that did not pass, failures before warnings. */
  readonly findings: readonly string[];
}

export interface Validation {
  readonly job: string;
  readonly jobUid: string;
  /** The pod whose log was read. null if the Job had no pod left. */
  readonly pod: string | null;
  /** When its Job was created, in ms. The result does not cover later data. */
  readonly at: number;
  /** null where there is no result. */
  readonly tally: Tally | null;
  /** Set, in the bot's own words, if the validation failed regardless of its checks. */
  readonly trouble: string | null;
}

/** How many of the newest validations are stored for each dataset. */
export const maxValidations = 30;

export interface QualityHistory {
  /** Identifies the cluster and the uid of the dataset's CronJob. */
  readonly id: string;
  /** When a validation was last added, in ms. */
  readonly at: number;
  /** The stored validations, the newest first. */
  readonly validations: readonly Validation[];
}

export const gateResults = ["passed", "not-passed"] as const;
export type GateResult = (typeof gateResults)[number];

export interface GateCondition {
  /** The dataset, as `CLUSTER:NAMESPACE/NAME`. */
  readonly dataset: string;
  /** The account whose rights read the dataset. Defaults to the requester's. */
  readonly account?: string;
  readonly is: GateResult;
}

export const datasetPattern = "^[^:/ ]+:[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*$";

/** The text must match `datasetPattern`. */
export function parseDataset(text: string): Record<"cluster" | "namespace" | "name", string> {
  const [cluster = "", namespace = "", name = ""] = text.split(/[:/]/);
  return { cluster, namespace, name };
}

/** The label on a dataset's CronJob. Its value is the format of the results. */
export const qualityLabel = "countersign.dev/quality";

export const quarantinedAnnotation = "countersign.dev/quarantined";
