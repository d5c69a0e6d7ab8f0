// Requests that a trace system has kept: those of one service that failed, and the slowest.
import type { ClusterMatcher } from "../config/cluster-scope.ts";
import type { Refusal } from "../refusal.ts";

export interface SoughtTraces {
  /** As the system names it. */
  readonly service: string;
  /** null: any. */
  readonly operation: string | null;
  /** Only spans of this one are read, by their attribute `k8s.namespace.name`; null: all. An empty one is refused. */
  readonly namespace: string | null;
  /** Only spans whose attribute fits are read; null where the server has no cluster label. */
  readonly cluster: ClusterMatcher | null;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** One step of a request. */
export interface Span {
  readonly service: string;
  readonly name: string;
  readonly startMs: number;
  readonly tookMs: number;
  readonly hasFailed: boolean;
}

/** One request, as the service that was asked about took part in it. */
export interface FoundTrace {
  readonly id: string;
  /** Of this service: the one that failed, else its longest. */
  readonly span: Span;
  /** Where it failed, or where most of the time went: this span or one below it. */
  readonly cause: Span;
  /** Its page for people; null where there is none, or its address must not be shown. */
  readonly page: string | null;
}

export interface FoundTraces {
  /** The newest first. */
  readonly failed: readonly FoundTrace[];
  /** Of all that were found. */
  readonly failedCount: number;
  /** The slowest first, and the newest among equals. */
  readonly slow: readonly FoundTrace[];
  /** Whether there may be others that were not found. */
  readonly hasMoreFailed: boolean;
  readonly hasSlower: boolean;
  /** Why this may not be all of it. */
  readonly warnings: readonly string[];
}

/** Each refuses where the server does not answer or does not take the query; that nothing is found is no refusal. */
export interface TraceSearch {
  services(): Promise<readonly string[] | Refusal>;
  /** So many of each sort at most. */
  find(sought: SoughtTraces, most: number): Promise<FoundTraces | Refusal>;
}
