// Asks Elasticsearch for the lines of one layout, or for their number in each minute.
// Source: elastic.co/docs/api/doc/elasticsearch, “Run a search”; docs.opensearch.org.

import { mapInSlices } from "../../core/async/event-loop.ts";
import { at, type Json, type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import type { CountedGroup } from "../system/log-system.ts";
import { baseField, lineReader, placeFields, type StoredLine } from "./document.ts";
import { type Layout, noIndex } from "./layouts.ts";
import { buildQuery, exactScopeFilter, type Scope } from "./query.ts";

export type Answer<Of> = LogSearchResult<readonly Of[]> | Refusal;

export interface Search {
  readonly scope: Scope;
  readonly filters: readonly JsonObject[];
}

export interface Client {
  readonly title: string;
  /** Returns lines, newest first, skipping the first `from`. */
  lines(search: Search, page: { readonly from: number; readonly size: number }): Promise<Answer<StoredLine>>;
  perMinute(search: Search): Promise<Answer<CountedGroup>>;
  /** The names of the pods that fit the pattern; null if the server can't list all of them. */
  podNames(scope: Scope, pods: string): Promise<readonly string[] | null>;
  /** Returns the `_field_caps` answer for all fields. */
  fields(): Promise<Json | null | Refusal>;
}

/** This is shorter than the client's timeout for the whole answer. */
const timeout = "7s";
const sampledLines = 50;
const maxPods = 5_000;

/** A server with `search.allow_expensive_queries: false` runs no `regexp` and no `wildcard`. */
export function forbidsPatterns(answer: LogSearchResult<unknown> | Refusal): boolean {
  return (isRefusal(answer) ? [answer.message] : answer.warnings).some((message) =>
    message.includes("allow_expensive_queries"),
  );
}

export function createClient(api: JsonApi, layout: Layout, textFields: readonly string[]): Client {
  const { pattern, time } = layout;
  const runSearch = async ({ scope, filters }: Search, more: JsonObject): Promise<Json | Refusal> => {
    const body = { timeout, track_total_hits: false, query: buildQuery(scope, layout, filters), ...more };
    // With one `preference`, all pages of a search come from the same copies, so lines of the same time keep their order.
    const query = { ignore_unavailable: "true", preference: `from-${scope.fromMs}` };
    const answer = await api.send({ method: "POST", isRead: true, path: `/${pattern}/_search`, query, body });
    if (answer.kind === "refused") return answer.refusal;
    if (answer.kind === "answer" && answer.status === 404) return noIndex(api.system, pattern);
    const isValid = answer.kind === "answer" && at(answer.body ?? null, "_shards") !== undefined;
    return isValid && answer.body !== null ? answer.body : api.notUnderstood();
  };
  const fields = [{ field: time, format: "epoch_millis" }, ...placeFields(layout).map((field) => ({ field }))];
  const parseLines = (answer: Json) => mapInSlices(listAt(answer, "hits", "hits"), lineReader(layout, textFields));
  return {
    title: api.system,
    async lines(search, page) {
      const sort = [{ [time]: { order: "desc", unmapped_type: "date", numeric_type: "date" } }];
      const answer = await runSearch(search, { ...page, sort, fields, _source: true });
      return isRefusal(answer)
        ? answer
        : { found: await parseLines(answer), warnings: responseWarnings(answer, api.system) };
    },
    async perMinute(search) {
      const minutes = { date_histogram: { field: time, fixed_interval: "1m" } };
      const exact = exactScopeFilter(search.scope, layout);
      const answer = await runSearch(search, {
        aggs: { exact: { filter: exact, aggs: { minutes } }, unsure: { filter: { bool: { must_not: [exact] } } } },
        // Grouping by a field fails in every index that maps it as text, so the origin is taken from a sample of the
        // counted lines.
        post_filter: exact,
        size: sampledLines,
        _source: false,
        fields,
      });
      if (isRefusal(answer)) return answer;
      const buckets = listAt(answer, "aggregations", "exact", "minutes", "buckets");
      const counts = buckets.map((bucket) => [numberAt(bucket, 0, "key"), numberAt(bucket, 0, "doc_count")] as const);
      const mayUndercount = numberAt(answer, 0, "aggregations", "unsure", "doc_count") > 0;
      const undercountWarning = `The count may be too low: an index of ${api.system} has no keyword field for the namespace, pod or cluster.`;
      return {
        found: [{ origins: await parseLines(answer), counts }],
        warnings: [...responseWarnings(answer, api.system), ...(mayUndercount ? [undercountWarning] : [])],
      };
    },
    async podNames(scope, pods) {
      for (const field of [`${baseField(layout.pod)}.keyword`, baseField(layout.pod)]) {
        const aggs = {
          pods: { terms: { field, include: pods, size: maxPods } },
          unlisted: { filter: { bool: { must_not: [{ exists: { field } }] } } },
        };
        const answer = await runSearch({ scope: { ...scope, pods: null }, filters: [] }, { size: 0, aggs });
        if (isRefusal(answer) || responseWarnings(answer, api.system).length > 0) continue;
        const names = listAt(answer, "aggregations", "pods", "buckets").map((bucket) => textAt(bucket, "key"));
        if (names.length < maxPods && numberAt(answer, 1, "aggregations", "unlisted", "doc_count") === 0) return names;
      }
      return null;
    },
    fields: () => api.read(`/${pattern}/_field_caps`, { query: { fields: "*", ignore_unavailable: "true" } }),
  };
}

/** Elasticsearch returns partial results after a timeout, or when shards are unavailable. */
function responseWarnings(answer: Json, title: string): readonly string[] {
  const total = numberAt(answer, 0, "_shards", "total");
  // A shard that is on no node is not counted as failed.
  const failed = total - numberAt(answer, total - numberAt(answer, 0, "_shards", "failed"), "_shards", "successful");
  const reasons = listAt(answer, "_shards", "failures").map((failure) => textAt(failure, "reason", "reason"));
  const why = reasons.find((reason) => reason.includes("allow_expensive_queries")) ?? reasons[0] ?? "";
  return [
    ...(at(answer, "timed_out") === true ? [`${title} ran out of time, so lines may be missing.`] : []),
    ...(failed > 0
      ? [`${failed} of ${total} shards of ${title} failed, so lines may be missing${why === "" ? "" : `: ${why}`}.`]
      : []),
  ];
}
