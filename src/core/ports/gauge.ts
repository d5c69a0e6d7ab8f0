// The port that reads a metric query's values at one time, for checks against thresholds.

import type { ObjectRef } from "../kube/kube.ts";
import type { Picture } from "../messages/picture.ts";
import type { Refusal } from "../refusal.ts";

export interface Gauge {
  /**
   * One value for each series, NaN included; none where nothing matches. A wrong query is refused as `bad-argument`. Any other
   * refusal is about the server, and asking again may help.
   */
  values(query: string, atMs: number): Promise<readonly number[] | Refusal>;
  /** The requests that a workload answered in that time. null without data, or if the server says that some is missing. */
  served(workload: ObjectRef, range: TimeRange): Promise<Served | null | Refusal>;
  /** The share of a workload's requests that failed, over time. null where it can't be read. */
  errorPlot(workload: ObjectRef, range: TimeRange & { readonly zone: string }): Promise<Picture | null>;
}

export interface TimeRange {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Both numbers are finite. */
export interface Served {
  readonly count: number;
  /** The share that failed, from 0 to 1. */
  readonly errors: number;
}
