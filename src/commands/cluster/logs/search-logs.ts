// Queries a log system for lines, counts and patterns in parallel.

import type { LogSearch, LogSearchQuery } from "../../../core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Period } from "../../../core/time/period.ts";
import type { FoundLogs } from "./found-logs.ts";
import { findPatterns } from "./log-text.ts";

/** About as many lines as a phone shows without much scrolling. */
const maxLines = 10;
const maxPatterns = 5;
/** How many lines are sampled for patterns if the server finds none itself. */
const patternSampleSize = 1_000;

/** The range starts on a whole minute, because servers count by minutes. */
export function toSearchRange({ fromMs, untilMs }: Period): Pick<LogSearchQuery, "fromMs" | "untilMs"> {
  return { fromMs: Math.floor(fromMs / minuteMs) * minuteMs, untilMs };
}

type SearchResult = Pick<FoundLogs, "lines" | "perMinute" | "patterns" | "patternSampleSize" | "warnings" | "notes">;

/** Counts and patterns may be missing: the lines themselves are what people need most. */
export async function searchLogs(logs: LogSearch, query: LogSearchQuery): Promise<SearchResult | Refusal> {
  const [lines, minutes, serverPatterns] = await Promise.all([
    logs.lines(query, maxLines),
    logs.perMinute(query),
    logs.patterns(query, maxPatterns),
  ]);
  if (isRefusal(lines)) return lines;
  const sample =
    serverPatterns === null && lines.found.length >= maxLines ? await logs.lines(query, patternSampleSize) : lines;
  const texts = isRefusal(sample) ? [] : sample.found.map(({ text }) => text);
  const patterns = serverPatterns ?? { found: await findPatterns(texts, maxPatterns), warnings: [] };
  const warnings = [lines, minutes, patterns, sample].flatMap((result) =>
    isRefusal(result) ? [result.message] : result.warnings,
  );
  const total = isRefusal(minutes) ? 0 : minutes.found.reduce((sum, count) => sum + count, 0);
  return {
    lines: lines.found,
    perMinute: isRefusal(minutes) ? null : minutes.found,
    patterns: isRefusal(patterns) ? [] : patterns.found,
    patternSampleSize: serverPatterns === null && texts.length < total ? texts.length : null,
    warnings: [...new Set(warnings)],
    notes: lines.notes ?? [],
  };
}

/** Searches for any line in the scope. A refusal is ignored, because the search itself was answered. */
export async function hasLinesIn(logs: LogSearch, query: LogSearchQuery): Promise<boolean> {
  const lines = await logs.lines({ ...query, text: "", level: null }, 1);
  return isRefusal(lines) || lines.found.length > 0;
}
