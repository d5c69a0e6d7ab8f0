// Defines the result of a log search, before it is rendered.

import type { LogLine, LogPattern, LogSearchQuery } from "../../../core/ports/log-search.ts";
import type { Period } from "../../../core/time/period.ts";

export interface FoundLogs {
  /** The newest first. */
  readonly lines: readonly LogLine[];
  /** One count for each minute; null if the server did not count. */
  readonly perMinute: readonly number[] | null;
  readonly patterns: readonly LogPattern[];
  /** The number of lines that the patterns come from; null if they come from all. */
  readonly patternSampleSize: number | null;
  readonly warnings: readonly string[];
  /** The reasons why the result may cover less than the requested period. */
  readonly gaps?: readonly string[];
  /** Notes on what this server's search can miss. */
  readonly notes: readonly string[];
  readonly query: LogSearchQuery;
  readonly period: Period;
  /** The scope as people see it, such as "production:shop/checkout". */
  readonly where: string;
  readonly server: string;
  /** IANA zone of the reader. */
  readonly zone: string;
}
