// The port that reads how the use of volumes and quotas has developed.

import type { Refusal } from "../refusal.ts";
import type { TimeRange } from "./gauge.ts";

export interface TrendQuery extends TimeRange {
  /** null: the whole cluster. */
  readonly namespace: string | null;
  readonly stepMs: number;
}

/** A time in ms and the amount in use then. */
export type UsageSample = readonly [atMs: number, used: number];

interface Trend {
  readonly namespace: string;
  readonly name: string;
  /** Oldest first. A step without data has no sample. */
  readonly samples: readonly UsageSample[];
}

/** In bytes. Only a mounted volume has one. */
export interface VolumeTrend extends Trend {
  /** What programs can still write. A file system keeps some of its size for itself. */
  readonly available: number;
}

export interface QuotaTrend extends Trend {
  readonly resource: string;
}

export interface Trends {
  volumes(query: TrendQuery): Promise<readonly VolumeTrend[] | Refusal>;
  quotas(query: TrendQuery): Promise<readonly QuotaTrend[] | Refusal>;
}
