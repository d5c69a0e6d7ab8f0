// Redacts all that a log system answers, as it enters: lines, patterns and warnings.
import { mapInSlices } from "../../core/async/event-loop.ts";
import type { LogLine, LogSearch, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal } from "../../core/refusal.ts";
import { type Redact, redactOutput } from "../../core/secrets/redact-output.ts";
import { cleanLog } from "../../core/text/stamped-log.ts";
import { withoutColours } from "../../core/text/without-colours.ts";

const byRules: Redact = (text) => redactOutput(withoutColours(text));

const withWarnings = <Found>(result: LogSearchResult<unknown>, found: Found): LogSearchResult<Found> => ({
  ...result,
  found,
  warnings: result.warnings.map(byRules),
});

export function searchRedacted(logs: LogSearch): LogSearch {
  return {
    async lines(query, max) {
      const result = await logs.lines(query, max);
      return isRefusal(result) ? result : withWarnings(result, await redactLines(result.found, query));
    },
    async perMinute(query) {
      const result = await logs.perMinute(query);
      return isRefusal(result) ? result : withWarnings(result, result.found);
    },
    async patterns(query, max) {
      const result = await logs.patterns(query, max);
      if (result === null || isRefusal(result)) return result;

      const redact = query.redactorOf?.(query.namespace, null) ?? byRules;
      const patterns = result.found.map(({ count, text }) => ({ count, text: redact(text) }));
      return withWarnings(result, patterns);
    },
  };
}

async function redactLines(lines: readonly LogLine[], query: LogSearchQuery): Promise<readonly LogLine[]> {
  // Without a filter, the lines of a container follow each other, and a secret may span several.
  const isUnfiltered = query.text === "" && query.level === null;
  const texts = new Map<LogLine, string>();

  for (const group of Map.groupBy(lines, (line) => `${line.namespace}/${line.pod}/${line.container}`).values()) {
    const [{ namespace = "", pod = "" } = {}] = group;
    const redact = query.redactorOf?.(namespace, pod) ?? byRules;
    const oldestFirst = group.toReversed();
    const redacted = isUnfiltered
      ? redactTogether(oldestFirst, redact)
      : await mapInSlices(oldestFirst, ({ text }) => redact(text));
    for (const [index, line] of oldestFirst.entries()) texts.set(line, redacted[index] ?? "");
  }

  return lines.map((line) => ({ ...line, text: texts.get(line) ?? "" }));
}

/** A line that lay wholly inside a secret becomes empty. */
function redactTogether(lines: readonly LogLine[], redact: Redact): readonly string[] {
  const origins = lines.flatMap(({ text }, index) => text.split("\n").map(() => String(index)));
  const { text, stamps = [] } = cleanLog({ text: lines.map((line) => line.text).join("\n"), stamps: origins }, redact);
  const byOrigin = Map.groupBy(text.split("\n"), (_, index) => stamps[index]);
  return lines.map((_, index) => byOrigin.get(String(index))?.join("\n") ?? "");
}
