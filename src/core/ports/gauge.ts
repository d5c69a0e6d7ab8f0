// The port that reads a metric query's values at one time, for checks against thresholds.

import type { ObjectRef } from "../kube/kube.ts";
import type { Picture } from "../messages/picture.ts";
import type { Refusal } from "../refusal.ts";
import type { ContainerHistory } from "./container-use.ts";

export interface Gauge extends ContainerHistory {
  /**
   * One value for each series, NaN included; none where nothing matches. A wrong query is refused as `bad-argument`. Any other
   * refusal is about the server, and asking again may help.
   */
  values(query: string, atMs: number): Promise<readonly number[] | Refusal>;
  /**
   * Counts the requests that a workload answered in that time. Returns null without data, or if the server reports
   * partial data.
   */
  served(workload: ObjectRef, range: TimeRange): Promise<ServedRequests | null | Refusal>;
  /** A workload's requests over time, around a change. null without data from before it. */
  traffic(workload: ObjectRef, query: TrafficQuery): Promise<Traffic | null | Refusal>;
  /** The requests of each other workload in its namespace, or in the cluster's other namespaces, in two times. */
  neighbours(
    workload: ObjectRef,
    times: BeforeAndAfter<TimeRange>,
    scope?: "other-namespaces",
  ): Promise<readonly NeighbourRequests[] | Refusal>;
  /** The share of a workload's requests that failed, over time. null where it can't be read. */
  errorPlot(workload: ObjectRef, range: TimeRange & { readonly zone: string }): Promise<Picture | null>;
}

export interface TimeRange {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Both numbers are finite. */
export interface ServedRequests {
  readonly count: number;
  /** The share that failed, from 0 to 1. */
  readonly errors: number;
}

export interface BeforeAndAfter<T> {
  readonly before: T;
  readonly after: T;
}

export interface NeighbourRequests extends BeforeAndAfter<Requests> {
  readonly namespace: string;
  readonly name: string;
}

/** `before` ends at the change. The last point of each range is at its end. */
export interface TrafficQuery extends BeforeAndAfter<TimeRange> {
  readonly stepMs: number;
}

/** Numbers of requests. */
export interface Requests {
  readonly all: number;
  /** Responses with a 5xx status, or with an equivalent gRPC code. */
  readonly failed: number;
  /** Responses with a 4xx status other than 429, and the other gRPC errors. */
  readonly rejected: number;
  /** Responses with the status 429. */
  readonly throttled: number;
}

/** The requests of one step. */
export interface TrafficPoint extends Requests {
  readonly atMs: number;
}

/** Oldest first. A step without data has no point. */
export interface Traffic extends BeforeAndAfter<readonly TrafficPoint[]> {
  readonly stepMs: number;
  /** Each point is the mean over this long before it. The scrape interval sets the length. */
  readonly spanMs: number;
  /** The requests in the scrapes just after the change, which mostly reflect the time before it. null if scrapes are frequent. */
  readonly across: Requests | null;
  /** The part of `after` that the old revisions served. It is null if the metrics show no new revision. */
  readonly ofOldPods: readonly TrafficPoint[] | null;
  /** The 95th percentile of response times at the end of each range, in seconds. */
  readonly latency: BeforeAndAfter<number> | null;
}
