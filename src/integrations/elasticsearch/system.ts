// Defines Elasticsearch and OpenSearch as a log source: settings and API client.
// Source: elastic.co/docs/api/doc/elasticsearch, “Run a search”; docs.opensearch.org.

import * as s from "../../core/config/settings.ts";
import { at, type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import type { LogLine, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { candidates, type Fields, fields } from "../system/log-fields.ts";
import { type Origin, originOf } from "../system/log-origin.ts";
import { type Logs, searchIn } from "../system/log-search.ts";
import type { LogSystem } from "../system/log-system.ts";
import { baseField, exactPlace, queryOf } from "./query.ts";

const settings = s.object("Its own settings.", [], {
  fields,
  index: s.kind<string>({ type: "string", pattern: "^[a-z0-9*.][a-z0-9*._,-]{0,254}$" })(
    "The indexes or data streams with the logs of pods.",
    { default: "logs-*,filebeat-*", examples: ["logs-kubernetes-*"] },
  ),
  textFields: s.names("The fields with a line's text; the first that a line has is shown.", {
    default: ["message", "log", "body.text", "body"],
  }),
});
type Settings = s.ValueOf<typeof settings>;

export const system = defineSystem<Logs, Settings>({
  name: "elasticsearch",
  title: "Elasticsearch",
  settings,
  // The token is an API key as Elasticsearch shows it at creation, or `user:password` if it has a colon.
  authorization: (token) =>
    token.includes(":") ? `Basic ${Buffer.from(token).toString("base64")}` : `ApiKey ${token}`,
  open: (api, given) => searchIn(searching(api, given), given.fields),
  examine: (port) => port.examine(),
  logs: (port) => port,
  fakeSystem: async () => (await import("./fake.ts")).fakeElasticsearch,
});

/** Less than the client waits for the whole answer. */
const timeout = "7s";
const sampledLines = 50;

function searching(api: JsonApi, { index, textFields }: Settings): LogSystem {
  const search = async (sought: LogSearchQuery, found: Fields, more: JsonObject): Promise<Json | Refusal> => {
    const body = { timeout, track_total_hits: false, query: queryOf(sought, found, textFields), ...more };
    const query = { ignore_unavailable: "true" };
    const answer = await api.send({ method: "POST", isRead: true, path: `/${index}/_search`, query, body });
    if (answer.kind === "refused") return answer.refusal;
    if (answer.kind === "answer" && answer.status === 404) return api.says(`it has no index ${index}`);
    const isWhole = answer.kind === "answer" && at(answer.body ?? null, "_shards") !== undefined;
    return isWhole && answer.body !== null ? answer.body : api.unreachable("its answer is not understood");
  };
  const kept = <Of>(answer: Json, found: Of): LogSearchResult<Of> => ({
    found,
    warnings: warningsIn(answer, api.system),
  });
  return {
    title: api.system,
    async fieldNames(named) {
      const query = { fields: candidates(named).join(","), ignore_unavailable: "true" };
      const read = await api.read(`/${index}/_field_caps`, { query });
      if (isRefusal(read)) return read;
      if (read === null) return api.says(`it has no index ${index}`);
      // A field that is split into words can't be compared as a whole.
      return Object.entries(mapAt(read, "fields")).flatMap(([name, types]) =>
        Object.keys(mapAt(types)).some((type) => /keyword|wildcard/.test(type)) ? [name] : [],
      );
    },
    async lines(sought, found, max) {
      const wanted = ["@timestamp", ...placeFields(found), ...textFields];
      const answer = await search(sought, found, {
        size: max,
        _source: false,
        sort: [{ "@timestamp": "desc" }],
        fields: wanted.map((field) => (field === "@timestamp" ? { field, format: "epoch_millis" } : { field })),
      });
      if (isRefusal(answer)) return answer;
      return kept(
        answer,
        listAt(answer, "hits", "hits").map((hit) => lineOf(hit, found, textFields)),
      );
    },
    async perMinute(sought, found) {
      const minutes = { date_histogram: { field: "@timestamp", fixed_interval: "1m" } };
      const exact = exactPlace(sought, found);
      const answer = await search(sought, found, {
        aggs: { exact: { filter: exact, aggs: { minutes } }, unsure: { filter: { bool: { must_not: [exact] } } } },
        // Grouping by a field fails in every index that maps it as text, so some of the counted lines tell their origin.
        post_filter: exact,
        size: sampledLines,
        _source: false,
        fields: ["@timestamp", ...placeFields(found)].map((field) => ({ field })),
      });
      if (isRefusal(answer)) return answer;
      const buckets = listAt(answer, "aggregations", "exact", "minutes", "buckets");
      const counts = buckets.map((one) => [numberAt(one, 0, "key"), numberAt(one, 0, "doc_count")] as const);
      const origins = listAt(answer, "hits", "hits").map((hit) => lineOf(hit, found, []));
      const isShort = numberAt(answer, 0, "aggregations", "unsure", "doc_count") > 0;
      const short = `The count may be too low: an index of ${api.system} has no keyword field for the namespace, pod or cluster.`;
      return {
        found: [{ origins, counts }],
        warnings: [...warningsIn(answer, api.system), ...(isShort ? [short] : [])],
      };
    },
    // Elasticsearch groups lines only with a licence, OpenSearch only in another language.
    patterns: async () => null,
  };
}

const placeFields = ({ namespace, pod, cluster }: Fields): readonly string[] =>
  [namespace, pod, ...(cluster === null ? [] : [cluster])].map(baseField);

function lineOf(hit: Json, found: Fields, texts: readonly string[]): LogLine & Origin {
  const first = (field: string): string => String(at(hit, "fields", field, 0) ?? "");
  // A line that names two namespaces belongs to neither.
  const whole = (field: string): string => [...new Set(listAt(hit, "fields", baseField(field)))].join();
  const text = texts.map(first).find((one) => one !== "") ?? "";
  return { ...originOf(whole, found), atMs: Number(first("@timestamp")), pod: whole(found.pod), text };
}

/** Elasticsearch returns partial results after a timeout, or when shards are unavailable. */
function warningsIn(answer: Json, title: string): readonly string[] {
  const [failed, total] = [numberAt(answer, 0, "_shards", "failed"), numberAt(answer, 0, "_shards", "total")];
  const why = textAt(answer, "_shards", "failures", 0, "reason", "reason");
  return [
    ...(at(answer, "timed_out") === true ? [`${title} ran out of time, so lines may be missing.`] : []),
    ...(failed > 0
      ? [`${failed} of ${total} shards of ${title} failed, so lines may be missing${why === "" ? "" : `: ${why}`}.`]
      : []),
  ];
}
