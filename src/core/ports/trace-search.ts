// The port that finds one service's failed and slowest requests in a tracing system.
import type { ClusterMatcher } from "../config/cluster-scope.ts";
import type { Refusal } from "../refusal.ts";

export interface TraceSearchQuery {
  /** The service's name in the tracing system. */
  readonly service: string;
  /** The operation's name, or null for any operation. */
  readonly operation: string | null;
  /** Reads only spans whose `k8s.namespace.name` has this value. null reads all. An empty string is refused. */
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

/** One request, from the view of the service that was searched for. */
export interface FoundTrace {
  readonly id: string;
  /** This service's failed span, or else its longest. */
  readonly span: Span;
  /** Where it failed, or where most of the time went: this span or one below it. */
  readonly cause: Span;
  /** The URL of its web page. null if there is none, or the URL must not be shown. */
  readonly page: string | null;
}

export interface FoundTraces {
  /** The newest first. */
  readonly failed: readonly FoundTrace[];
  /** The number of failed traces among all that were found. */
  readonly failedCount: number;
  /** The slowest first, and the newest among equals. */
  readonly slow: readonly FoundTrace[];
  /** Whether there may be others that were not found. */
  readonly hasMoreFailed: boolean;
  readonly hasSlower: boolean;
  /** Reasons why the result may be incomplete. */
  readonly warnings: readonly string[];
}

/** Each method refuses if the server does not answer or rejects the query. An empty result is not a refusal. */
export interface TraceSearch {
  /** Lists at least the services that have traces in the range. Without a range, some servers list only recent ones. */
  services(range?: Pick<TraceSearchQuery, "fromMs" | "untilMs">): Promise<readonly string[] | Refusal>;
  /** Returns at most `limit` failed and `limit` slow traces. */
  find(query: TraceSearchQuery, limit: number): Promise<FoundTraces | Refusal>;
}
