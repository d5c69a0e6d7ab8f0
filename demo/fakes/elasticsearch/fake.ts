// A fake Elasticsearch with the last hour of the sample shop's logs, from three shippers.
// It understands only the queries that the bot writes.
import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../../src/core/json/json.ts";
import { matchesAnyWildcard } from "../../../src/core/text/glob.ts";
import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { sampleCluster, sampleLines } from "../system/sample-logs.ts";
import { type Document, type Index, indexed, termsOf } from "./fake-index.ts";
import { compileQuery } from "./fake-query.ts";
import { shippers } from "./fake-shippers.ts";

export const fakeElasticsearch: FakeSystem<{
  readonly fields: Record<never, never>;
  readonly index: string;
  readonly textFields: readonly string[];
}> = {
  settings: { fields: {}, index: "logstash-*,vector-*,ss4o_logs-*", textFields: ["message", "log", "body"] },
  answer: (call) => answerWith({ indexes: indexesFor(call), allowsExpensive: true }, call),
};

let sample: { readonly untilMs: number; readonly indexes: readonly Index[] } | undefined;

/** The sample ends where the search does. Indexing it takes long, so the last one is kept. */
function indexesFor({ body }: FakeSystemCall): readonly Index[] {
  const [range] = Object.values(mapAt((body ?? null) as Json, "query", "bool", "filter", 0, "range"));
  const untilMs = numberAt(range, sample?.untilMs ?? Date.now(), "lt");
  if (sample?.untilMs !== untilMs) sample = { untilMs, indexes: sampleIndexes(untilMs) };
  return sample.indexes;
}

/** The company moves from Fluent Bit to other shippers, one node at a time. */
export function sampleIndexes(untilMs: number): readonly Index[] {
  const lines = sampleLines(untilMs).map((line) => ({ ...line, cluster: sampleCluster }));
  const shipperOf = (pod: string) =>
    pod.startsWith("payments") ? "vector" : pod.endsWith("q8rtj") ? "openTelemetry" : "fluentBit";
  const by = (name: keyof typeof shippers) => lines.filter(({ pod }) => shipperOf(pod) === name).map(shippers[name]);
  return [
    { name: "logstash-2026.01.05", mapping: "dynamic", documents: by("fluentBit") },
    { name: "vector-2026.01.05", mapping: "dynamic", documents: by("vector") },
    { name: "ss4o_logs-default-namespace", mapping: "keyword", isDataStream: true, documents: by("openTelemetry") },
  ];
}

export interface FakeServer {
  readonly indexes: readonly Index[];
  /** Its setting `search.allow_expensive_queries`. */
  readonly allowsExpensive: boolean;
}

const maxHits = 10_000;
const cache = new WeakMap<Index, readonly Document[]>();

function documentsOf(index: Index): readonly Document[] {
  const documents = cache.get(index) ?? indexed(index);
  cache.set(index, documents);
  return documents;
}

export function answerWith(server: FakeServer, { path, query, body }: FakeSystemCall): FakeSystemAnswer {
  const [, pattern = "", what] = /^\/([^/]+)\/(_field_caps|_search)$/.exec(path) ?? [];
  if (what === undefined) return { status: 400, body: { error: `no handler found for uri [${path}]` } };
  const indexes = server.indexes.filter(({ name }) => matchesAnyWildcard(pattern.split(","), name));
  if (what === "_field_caps") return { status: 200, body: capabilitiesOf(indexes, query) };
  try {
    return { status: 200, body: searched(indexes.flatMap(documentsOf), (body ?? null) as Json, server) };
  } catch (error) {
    const root_cause = [{ type: "exception", reason: error instanceof Error ? error.message : "" }];
    const all = { root_cause, type: "search_phase_execution_exception", reason: "all shards failed" };
    return { status: 400, body: { error: all, status: 400 } };
  }
}

function capabilitiesOf(indexes: readonly Index[], query: URLSearchParams): unknown {
  const all = indexes.map((index) => ({ name: index.name, types: documentsOf(index)[0]?.types }));
  const wanted = (query.get("fields") ?? "").split(",");
  const names = [...new Set(all.flatMap(({ types }) => [...(types?.keys() ?? [])]))];
  const fields = names
    .filter((field) => matchesAnyWildcard(wanted, field))
    .map((field) => {
      const byType = Map.groupBy(all, ({ types }) => types?.get(field) ?? "unmapped");
      if (query.get("include_unmapped") !== "true") byType.delete("unmapped");
      const about = [...byType].map(([type, some]) => [
        type,
        { type, searchable: type !== "unmapped", ...(byType.size > 1 && { indices: some.map(({ name }) => name) }) },
      ]);
      return [field, Object.fromEntries(about)];
    });
  return { indices: all.map(({ name }) => name), fields: Object.fromEntries(fields) };
}

function searched(documents: readonly Document[], asked: Json, { allowsExpensive }: FakeServer): unknown {
  const [from, size] = [numberAt(asked, 0, "from"), numberAt(asked, 10, "size")];
  if (from + size > maxHits) throw new Error(`Result window is too large, was [${from + size}]`);
  const filterOf = (query: Json) => compileQuery(query, allowsExpensive);
  const all = documents.filter(filterOf(mapAt(asked, "query")));
  const [time = ""] = Object.keys(mapAt(asked, "sort", 0));
  const names = listAt(asked, "fields").map((one) => textAt(one, "field"));
  const hits = all
    .filter(filterOf(at(asked, "post_filter") ?? { bool: {} }))
    .toSorted((a, b) => timeIn(b, time) - timeIn(a, time))
    .slice(from, from + size)
    .map(({ index, id, source, values }) => ({
      _index: index,
      _id: id,
      ...(at(asked, "_source") !== false && { _source: source }),
      fields: Object.fromEntries(names.flatMap((name) => (values.has(name) ? [[name, values.get(name)]] : []))),
    }));
  const _shards = { total: 1, successful: 1, skipped: 0, failed: 0 };
  return { took: 3, timed_out: false, _shards, hits: { hits }, aggregations: aggregated(mapAt(asked, "aggs"), all) };

  /** Each is a filter, a histogram by the minute, or the terms of a field. */
  function aggregated(aggs: Json, some: readonly Document[]): object {
    const entries = Object.entries(mapAt(aggs)).map(([name, agg]) => {
      const filter = at(agg, "filter");
      if (filter === undefined) return [name, { buckets: bucketsOf(agg, some) }];
      const fitting = some.filter(filterOf(filter));
      return [name, { doc_count: fitting.length, ...aggregated(mapAt(agg, "aggs"), fitting) }];
    });
    return Object.fromEntries(entries);
  }
}

const timeIn = ({ values }: Document, field: string): number => Number(values.get(field)?.[0] ?? 0);

function bucketsOf(agg: Json, documents: readonly Document[]): readonly unknown[] {
  const [time, field] = [textAt(agg, "date_histogram", "field"), textAt(agg, "terms", "field")];
  if (documents.some(({ types }) => types.get(field) === "text"))
    throw new Error("Text fields are not optimised for operations that require per-document field data");
  const include = new RegExp(`^(?:${textAt(agg, "terms", "include")})$`);
  const keys = documents.flatMap((one): readonly (string | number)[] =>
    time === ""
      ? termsOf(one, field).filter((term) => include.test(term))
      : [Math.floor(timeIn(one, time) / minuteMs) * minuteMs],
  );
  return [...Map.groupBy(keys, (key) => key)].map(([key, { length }]) => ({ key, doc_count: length }));
}
