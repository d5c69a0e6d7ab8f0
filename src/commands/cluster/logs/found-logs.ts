// Defines the result of a log search, before it is rendered.
import type { LogLine, LogPattern, LogSearchQuery } from "../../../core/ports/log-search.ts";

export interface FoundLogs {
  /** The newest first. */
  readonly lines: readonly LogLine[];
  /** One count for each minute; null if the server did not count. */
  readonly perMinute: readonly number[] | null;
  readonly patterns: readonly LogPattern[];
  /** The number of lines that the patterns come from; null if they come from all. */
  readonly patternSampleSize: number | null;
  readonly warnings: readonly string[];
  /** Why it may cover less than the period that was asked for. */
  readonly gaps?: readonly string[];
  /** What the server's way of searching can miss. */
  readonly notes: readonly string[];
  readonly query: LogSearchQuery;
  /** For people: "production:shop/checkout". */
  readonly where: string;
  readonly server: string;
  /** IANA zone of the reader. */
  readonly zone: string;
}
