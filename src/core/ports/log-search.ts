// The port that searches pod logs in a log system: matching lines, counts per minute and common patterns.
import type { ClusterMatcher } from "../config/cluster-scope.ts";
import type { Refusal } from "../refusal.ts";
import type { Redact } from "../secrets/redact-output.ts";

export const logLevels = ["error", "warn", "info"] as const;
export type LogLevel = (typeof logLevels)[number];

export interface LogSearchQuery {
  /** A part of a line, matched case-insensitively as by `grep -iF`. "" matches every line. It is never read as a query. */
  readonly text: string;
  /** This level or a more severe one. */
  readonly level: LogLevel | null;
  /** null searches all namespaces on the server. An empty string is refused. */
  readonly namespace: string | null;
  /** null where the server has no cluster label. */
  readonly cluster: ClusterMatcher | null;
  /** A pattern for whole pod names, from src/kubernetes/pod-names.ts. null matches all pods. */
  readonly pods: string | null;
  readonly fromMs: number;
  /** The exclusive end of the time range. */
  readonly untilMs: number;
  /** Takes the place of the rules for logs, where the specs of pods are known. null means any namespace or pod. */
  readonly redactorOf?: (namespace: string | null, pod: string | null) => Redact;
}

export interface LogLine {
  readonly atMs: number;
  readonly namespace: string;
  readonly pod: string;
  /** Empty or absent if the log system does not say. */
  readonly container?: string;
  /** `LogSearch` returns it redacted, and without colour codes. */
  readonly text: string;
}

export interface LogPattern {
  readonly count: number;
  /** A line with placeholders, such as `<N>`, for the parts that vary. */
  readonly text: string;
}

/** A server's result, with warnings about why it may be incomplete. */
export interface LogSearchResult<Found> {
  readonly found: Found;
  readonly warnings: readonly string[];
  /** Describes what this server's search can miss even when it succeeds. */
  readonly notes?: readonly string[];
}

/**
 * Each method refuses if the server does not answer, rejects the query or lacks a field to search by. Each drops
 * results from another or an unknown namespace or cluster, and warns of that.
 */
export interface LogSearch {
  /** The newest first. */
  lines(query: LogSearchQuery, limit: number): Promise<LogSearchResult<readonly LogLine[]> | Refusal>;
  /** How many lines there are in each minute since `fromMs`. */
  perMinute(query: LogSearchQuery): Promise<LogSearchResult<readonly number[]> | Refusal>;
  /** The most frequent first. null if the server can't detect patterns itself. */
  patterns(query: LogSearchQuery, limit: number): Promise<LogSearchResult<readonly LogPattern[]> | null | Refusal>;
}
