// Defines Loki as a log source: settings and API client.
// Source: grafana.com/docs/loki/latest/reference/loki-http-api.

import { valuesPattern } from "../../core/config/cluster-scope.ts";
import * as s from "../../core/config/settings.ts";
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import type { LogLevel, LogLine, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { dayMs, hourMs, minuteMs } from "../../core/time/duration.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { containerField, type Fields, fields, layoutsAmong, noLogsRefusal } from "../system/log-fields.ts";
import { levelPattern, levelValues, lowerLevelValues } from "../system/log-levels.ts";
import { type Origin, originFields, readOrigin } from "../system/log-origin.ts";
import { createCheckedLogs, type Logs, literalPattern } from "../system/log-search.ts";
import type { LogSystem } from "../system/log-system.ts";

const settings = s.object("Its own settings.", [], {
  fields,
  tenant: s.kind<string>({ type: "string", pattern: "^[A-Za-z0-9!_.*'()|-]{1,150}$" })(
    "Its tenant, sent as X-Scope-OrgID. By default it gets none.",
    { examples: ["shop"] },
  ),
});

export const system = defineSystem<Logs, s.ValueOf<typeof settings>>({
  name: "loki",
  title: "Loki",
  settings,
  open: (api, { fields: fieldNames, tenant }) => createCheckedLogs(createLogSystem(api, tenant), fieldNames),
  examine: (port) => port.examine(),
  logs: (port) => port,
});

const toNanoseconds = (ms: number): string => `${ms}000000`;

function createLogSystem(api: JsonApi, tenant: string | undefined): LogSystem {
  const headers = tenant === undefined ? {} : { "x-scope-orgid": tenant };
  const read = async (path: string, query: Readonly<Record<string, string>> = {}): Promise<Json | Refusal> => {
    const answer = await api.read(`/loki/api/v1/${path}`, { query, headers });
    return answer ?? api.lacksApi("its address has no API of Loki");
  };
  const queryRange = (query: string, more: Readonly<Record<string, string>>) => read("query_range", { query, ...more });
  return {
    title: api.system,
    layoutsLastMs: 10 * minuteMs,
    async layouts(fieldNames) {
      const labels = await read("labels", { since: `${dayMs / hourMs}h` });
      if (isRefusal(labels)) return labels;
      const known = new Set(listAt(labels, "data").map(String));
      if (known.size === 0) return noLogsRefusal(api.system);
      // From version 3 on, Loki detects each line's level by itself, and does not list that label.
      const build = known.has("detected_level") ? null : await read("status/buildinfo");
      if (!isRefusal(build) && /^v?([3-9]|\d\d)\./.test(textAt(build, "version"))) known.add("detected_level");
      const found = layoutsAmong(api.system, { known, are: "labels" }, fieldNames);
      return isRefusal(found) ? found : { found, warnings: [] };
    },
    async lines(query, found, max) {
      const { fromMs, untilMs } = query;
      const times = { start: toNanoseconds(fromMs), end: toNanoseconds(untilMs) };
      const answer = await queryRange(buildQuery(query, found), {
        ...times,
        limit: String(max),
        direction: "backward",
      });
      if (isRefusal(answer)) return answer;
      const lines = parseResult(answer, "streams")?.flatMap((stream) => streamLines(stream, found));
      if (lines === undefined) return api.notUnderstood();
      // Loki sorts lines only within each stream.
      const newest = lines.toSorted((a, b) => (a.at === b.at ? 0 : a.at > b.at ? -1 : 1)).slice(0, max);
      return withWarnings(
        answer,
        newest.map(({ line }) => line),
      );
    },
    async perMinute(searchQuery, found) {
      const groupBy = originFields(searchQuery, found);
      const query = `sum${groupBy.length === 0 ? "" : ` by (${groupBy}) `}(count_over_time(${buildQuery(searchQuery, found)} [1m] offset 1ms))`;
      const answer = await queryRange(query, { ...rangeParams(searchQuery), step: "60" });
      if (isRefusal(answer)) return answer;
      const groups = parseResult(answer, "matrix")?.map((series) => ({
        origins: [readOrigin((label) => textAt(series, "metric", label), found)],
        counts: listAt(series, "values")
          .map(parseCount)
          .filter(([atMs]) => atMs > searchQuery.fromMs - minuteMs && atMs < searchQuery.untilMs),
      }));
      return groups === undefined ? api.notUnderstood() : withWarnings(answer, groups);
    },
    // Loki's patterns cover whole streams and ignore the search text.
    patterns: async () => null,
  };
}

/**
 * Loki moves the samples to whole steps (pkg/querier/queryrange/splitters.go, alignStartEnd), so only those are asked
 * for. A sample counts the minute before it; the query's offset leaves its very end to the next one.
 */
function rangeParams({ fromMs, untilMs }: LogSearchQuery): Readonly<Record<string, string>> {
  const [first, last] = [Math.floor(fromMs / minuteMs) + 1, Math.ceil(untilMs / minuteMs)];
  return { start: toNanoseconds(first * minuteMs), end: toNanoseconds(last * minuteMs) };
}

function parseCount(sample: Json): readonly [number, number] {
  const [second, count] = Array.isArray(sample) ? (sample as readonly Json[]) : [];
  return [Math.round(Number(second) * 1_000) - minuteMs, Number(count)];
}

/** Returns undefined if the result has another type. */
function parseResult(answer: Json, type: "streams" | "matrix"): readonly Json[] | undefined {
  return textAt(answer, "data", "resultType") === type ? listAt(answer, "data", "result") : undefined;
}

/** `at` is a bigint, because nanoseconds exceed 2^53. */
function streamLines(
  stream: Json,
  fields: Fields,
): readonly { readonly at: bigint; readonly line: LogLine & Origin }[] {
  const label = (name: string): string => textAt(stream, "stream", name);
  const origin = { ...readOrigin(label, fields), pod: label(fields.pod), container: label(containerField(fields)) };
  return listAt(stream, "values").map((value) => {
    const at = BigInt(textAt(value, 0));
    return { at, line: { ...origin, atMs: Number(at / 1_000_000n), text: textAt(value, 1) } };
  });
}

function withWarnings<Of>(answer: Json, found: Of): LogSearchResult<Of> {
  return { found, warnings: listAt(answer, "warnings").map(String) };
}

/** A quoted text can't be read as query syntax. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/**
 * Builds the LogQL query for a log search. Source: grafana.com/docs/loki/latest/query/log_queries. Typed text becomes
 * one escaped, case-insensitive pattern, applied after the streams are selected.
 */
function buildQuery({ text, level, namespace, cluster, pods }: LogSearchQuery, fields: Fields): string {
  const streams = [
    // LogQL needs at least one matcher that does not match the empty string.
    `${fields.namespace}${namespace === null ? '=~".+"' : `=${quoted(namespace)}`}`,
    ...(fields.earlier ?? []).map((label) => `${label}=""`),
    ...(cluster === null ? [] : [`${cluster.label}=~${quoted(valuesPattern(cluster.values))}`]),
    ...(pods === null ? [] : [`${fields.pod}=~${quoted(pods)}`]),
  ];
  return [
    `{${streams.join(",")}}`,
    ...(text.trim() === "" ? [] : [`|~ ${quoted(`(?i)${literalPattern(text.trim())}`)}`]),
    ...(level === null ? [] : [levelStages(level, fields.levels)]),
  ].join(" ");
}

/** A line filter can't be an alternative to a label filter, so the level in the text becomes a label first. */
function levelStages(level: LogLevel, labels: readonly string[]): string {
  if (labels.length === 0) return `|~ ${quoted(levelPattern(level))}`;
  const byLabel = labels.map((label) => `${label}=~${quoted(levelValues(level).join("|"))}`);
  const notLower = labels.map((label) => `${label}!~${quoted(lowerLevelValues(level).join("|"))}`);
  const byText = `(${['level_in_text!=""', ...notLower].join(" and ")})`;
  return `| regexp ${quoted(`(?P<level_in_text>${levelPattern(level)})`)} | ${[...byLabel, byText].join(" or ")}`;
}
