// Queries a log system for lines, counts and patterns, and drops results from outside the requested scope.
import type { LogLine, LogPattern, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { tooLarge } from "../https/get.ts";
import type { Fields } from "./log-fields.ts";
import { isSoughtOrigin, leftOutWarning, soughtLines } from "./log-origin.ts";
import type { LogSystem } from "./log-system.ts";

interface Search {
  readonly sought: LogSearchQuery;
  readonly fields: Fields;
}

/** If foreign lines fill the result, the query is repeated with this limit. */
const retryLines = 1_000;

export async function checkedLines(
  system: LogSystem,
  search: Search,
  maxLines: number,
): Promise<LogSearchResult<readonly LogLine[]> | Refusal> {
  const read = await linesThatFit(system, search, maxLines);
  if (isRefusal(read)) return read;
  const own = soughtLines(search.sought, read.found);
  if (own.length === read.found.length) return read;
  const isCrowded = read.found.length >= maxLines && maxLines < retryLines;
  const more = isCrowded ? await linesThatFit(system, search, retryLines) : read;
  return {
    found: isRefusal(more) ? own : soughtLines(search.sought, more.found).slice(0, maxLines),
    warnings: [...read.warnings, leftOutWarning(system.title, search.sought)],
  };
}

/** If the response is too large, retries with fewer lines, down to the newest alone. */
async function linesThatFit(system: LogSystem, { sought, fields }: Search, maxLines: number) {
  for (let wanted = maxLines; ; wanted = Math.ceil(wanted / 10)) {
    const read = await system.lines(sought, fields, wanted);
    if (wanted <= 1 || !isRefusal(read) || !read.message.includes(tooLarge)) return read;
  }
}

export async function checkedCounts(
  system: LogSystem,
  { sought, fields }: Search,
): Promise<LogSearchResult<readonly number[]> | Refusal> {
  const read = await system.perMinute(sought, fields);
  if (isRefusal(read)) return read;
  const groups = read.found.filter(({ counts }) => counts.length > 0);
  const own = groups.filter(({ origins }) => origins.length > 0 && origins.every((one) => isSoughtOrigin(sought, one)));
  const leftOut = own.length === groups.length ? [] : [leftOutWarning(system.title, sought)];
  const counts = own.flatMap((group) => group.counts);
  return { found: byMinute(sought, counts), warnings: [...read.warnings, ...leftOut] };
}

export async function checkedPatterns(
  system: LogSystem,
  { sought, fields }: Search,
  maxPatterns: number,
): Promise<LogSearchResult<readonly LogPattern[]> | null | Refusal> {
  const read = await system.patterns(sought, fields, maxPatterns);
  if (read === null || isRefusal(read)) return read;
  const own = read.found.filter((one) => isSoughtOrigin(sought, one));
  const leftOut = own.length === read.found.length ? [] : [leftOutWarning(system.title, sought)];
  // One pattern comes once for each value of the cluster label.
  const found = [...Map.groupBy(own, ({ text }) => text)].map(([text, same]) => ({
    text,
    count: same.reduce((sum, { count }) => sum + count, 0),
  }));
  return { found: found.toSorted((a, b) => b.count - a.count), warnings: [...read.warnings, ...leftOut] };
}

/** Sums timestamped counts into one bucket per minute from `fromMs`. */
function byMinute(
  { fromMs, untilMs }: Pick<LogSearchQuery, "fromMs" | "untilMs">,
  counts: Iterable<readonly [atMs: number, count: number]>,
): readonly number[] {
  const minutes = Array.from({ length: Math.ceil((untilMs - fromMs) / minuteMs) }, () => 0);
  for (const [atMs, count] of counts) {
    const index = Math.min(Math.max(0, Math.floor((atMs - fromMs) / minuteMs)), minutes.length - 1);
    minutes[index] = (minutes[index] ?? 0) + count;
  }
  return minutes;
}
