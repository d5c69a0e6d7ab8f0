// Defines the result of a log search, before it is rendered.
import type { LogLine, LogPattern, Sought } from "../../../core/ports/log-search.ts";

export interface FoundLogs {
  /** The newest first. */
  readonly lines: readonly LogLine[];
  /** One count for each minute; null: it did not count them. */
  readonly perMinute: readonly number[] | null;
  readonly patterns: readonly LogPattern[];
  /** Of how many lines the patterns are, where not of all. */
  readonly patternsOf: number | null;
  readonly warnings: readonly string[];
  readonly sought: Sought;
  /** For people: "production:shop/checkout". */
  readonly where: string;
  readonly server: string;
  /** IANA zone of the reader. */
  readonly zone: string;
}
