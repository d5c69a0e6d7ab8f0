// Lines of pods that a log system has kept: found by words, counted by the minute, and grouped by what they have in common.
import type { ClusterMatcher } from "../config/cluster-scope.ts";
import type { Refusal } from "../refusal.ts";

export const logLevels = ["error", "warn", "info"] as const;
export type LogLevel = (typeof logLevels)[number];

export interface Sought {
  /** Words next to each other, in any case; "" is in every line. It is never read as a query. */
  readonly text: string;
  /** This one or a worse one. */
  readonly level: LogLevel | null;
  /** null: all that the server keeps. An empty one is refused. */
  readonly namespace: string | null;
  /** null where the server has no cluster label. */
  readonly cluster: ClusterMatcher | null;
  /** A pattern of whole pod names, of `podsOf` in src/kubernetes/pod-names.ts; null: all. */
  readonly pods: string | null;
  readonly fromMs: number;
  /** The first moment that is not looked at. */
  readonly untilMs: number;
}

export interface LogLine {
  readonly atMs: number;
  readonly namespace: string;
  readonly pod: string;
  /** As it was written, colours and all. */
  readonly text: string;
}

export interface LogPattern {
  readonly count: number;
  /** A line with placeholders for what differs: `<N>`. */
  readonly text: string;
}

/** What a server gave, and why that may not be all of it. */
export interface Kept<Of> {
  readonly found: Of;
  readonly warnings: readonly string[];
}

/**
 * Each refuses where the server does not answer, does not take the query, or has no field for what is sought. Each leaves out what
 * the server sends of another or an unknown namespace or cluster, and warns of that.
 */
export interface LogSearch {
  /** The newest first. */
  lines(sought: Sought, most: number): Promise<Kept<readonly LogLine[]> | Refusal>;
  /** How many lines there are in each minute since `fromMs`. */
  perMinute(sought: Sought): Promise<Kept<readonly number[]> | Refusal>;
  /** The most frequent first; null where the server finds none by itself. */
  patterns(sought: Sought, most: number): Promise<Kept<readonly LogPattern[]> | null | Refusal>;
}
