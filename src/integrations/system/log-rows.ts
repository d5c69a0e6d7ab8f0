// Hides the data rows of validation results in log search results, and the output of commands in pods.
// A search finds single lines, so a bare row does not show what it is part of.

import { commandContainerPattern, commandPodPattern } from "../../core/kube/command-pods.ts";
import { isJsonDocumentLine, isValidationResultLine, omissionNote } from "../../core/messages/without-rows.ts";
import type { LogLine, LogSearch, LogSearchQuery } from "../../core/ports/log-search.ts";
import { isRefusal } from "../../core/refusal.ts";

/** Every result contains one of these: the first for a validation, the second for a checkpoint. */
const marks = ["expectation_config", "expectation_type"];
/** A result may have been printed across the edge of the time that is searched. */
const marginMs = 60_000;
const maxPods = 10;
/** If the lines of commands take the place of others, the query is repeated with this limit. */
const retryLines = 1_000;
const plainName = /^[a-z0-9][a-z0-9.-]{0,252}$/;

export function searchWithoutRows(logs: LogSearch): LogSearch {
  return {
    perMinute: logs.perMinute,
    async lines(query, max) {
      const result = await linesWithoutCommands(logs, query, max);
      if (isRefusal(result)) return result;
      const isFromCleanPod = await findPodsWithoutResults(logs, query, result.found);
      const isHidden = (line: LogLine) =>
        isValidationResultLine(line.text) || (isJsonDocumentLine(line.text) && !isFromCleanPod(line));
      return {
        ...result,
        found: result.found.map((line) => (isHidden(line) ? { ...line, text: omissionNote } : line)),
      };
    },
    async patterns(query, max) {
      const result = await logs.patterns(query, max);
      if (result === null || isRefusal(result)) return result;
      const shown = result.found.filter(({ text }) => !isValidationResultLine(text));
      const whole = shown.filter(({ text }) => !isJsonDocumentLine(text));
      return { ...result, found: whole.length === shown.length || (await hasNoResult(logs, query)) ? shown : whole };
    },
  };
}

const isOfCommand = ({ pod, container = "" }: LogLine): boolean =>
  commandPodPattern.test(pod) || commandContainerPattern.test(container);

async function linesWithoutCommands(logs: LogSearch, query: LogSearchQuery, max: number) {
  const first = await logs.lines(query, max);
  if (isRefusal(first) || !first.found.some(isOfCommand)) return first;
  const more = first.found.length >= max && max < retryLines ? await logs.lines(query, retryLines) : first;
  const read = isRefusal(more) ? first : more;
  return { ...read, found: read.found.filter((line) => !isOfCommand(line)).slice(0, max) };
}

const lineKey = ({ namespace, pod }: LogLine): string => `${namespace}/${pod}`;

/** Returns a test for pods that printed no validation result. Only pods with a document fragment are checked. */
async function findPodsWithoutResults(logs: LogSearch, query: LogSearchQuery, lines: readonly LogLine[]) {
  const pieces = lines.filter(({ text }) => isJsonDocumentLine(text));
  if (pieces.length === 0 || (await hasNoResult(logs, query))) return () => true;
  const pods = [...new Map(pieces.map((line) => [lineKey(line), line]))].slice(0, maxPods);
  const cleanPods = new Set<string>();
  await Promise.all(
    pods.map(async ([key, { namespace, pod }]) => {
      if (plainName.test(pod) && (await hasNoResult(logs, { ...query, namespace, pods: pod }))) cleanPods.add(key);
    }),
  );
  return (line: LogLine) => cleanPods.has(lineKey(line));
}

/** False if the server gives no clear answer. */
async function hasNoResult(logs: LogSearch, { fromMs, untilMs, ...place }: LogSearchQuery): Promise<boolean> {
  const widerQuery = { ...place, level: null, fromMs: fromMs - marginMs, untilMs: untilMs + marginMs };
  const found = await Promise.all(marks.map((text) => logs.lines({ ...widerQuery, text }, 1)));
  return found.every((result) => !isRefusal(result) && result.found.length === 0 && result.warnings.length === 0);
}
