// Defines what a log system must provide to be searched.
import type { LogLine, LogPattern, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { ConfiguredFields, Fields } from "./log-fields.ts";
import type { Origin } from "./log-origin.ts";

/** Lines counted together. */
export interface CountedGroup {
  /** The group's origin, or else that of some of its lines. */
  readonly origins: readonly Origin[];
  readonly counts: readonly (readonly [atMs: number, count: number])[];
}

type Answer<T> = LogSearchResult<readonly T[]> | Refusal;

/** The adapter of one log system. It builds the query, in which only `query.text` is user input. */
export interface LogSystem<Layout extends Fields = Fields> {
  /** The display name. */
  readonly title: string;
  /** The layouts of recent lines, each of which is searched. Warns of lines that fit none. */
  layouts(configured: ConfiguredFields): Promise<Answer<Layout>>;
  /** How long the layouts may be cached. */
  readonly layoutsLastMs: number;
  lines(query: LogSearchQuery, layout: Layout, max: number): Promise<Answer<LogLine & Origin>>;
  perMinute(query: LogSearchQuery, layout: Layout): Promise<Answer<CountedGroup>>;
  patterns(query: LogSearchQuery, layout: Layout, max: number): Promise<Answer<LogPattern & Origin> | null>;
}
