// A fake Elasticsearch with the last hour of the sample shop's logs, as Filebeat sends them.
// It understands only the queries that the bot writes.
import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { type SampleLine, sampleCluster, sampleLines } from "../system/sample-logs.ts";
import { compileQuery, type Document, fieldOf } from "./fake-query.ts";

export const fakeElasticsearch: FakeSystem<{
  readonly fields: Record<never, never>;
  readonly index: string;
  readonly textFields: readonly string[];
}> = {
  settings: { fields: {}, index: "filebeat-*", textFields: ["message", "log"] },
  answer: (call) =>
    answerWith((untilMs) => sampleLines(untilMs).map((line) => ({ mapping: "keyword", source: sourceOf(line) })), call),
};

const maxHits = 10_000;

export const sourceOf = ({ atMs, namespace, pod, level, text }: SampleLine): Document["source"] => ({
  "@timestamp": atMs,
  "kubernetes.namespace": namespace,
  "kubernetes.pod.name": pod,
  "log.level": level,
  cluster: sampleCluster,
  message: text,
});

/** `documents` gives the oldest first. */
export function answerWith(
  documents: (untilMs: number) => readonly Document[],
  { path, query, body }: FakeSystemCall,
): FakeSystemAnswer {
  if (path === "/filebeat-*/_field_caps") {
    const wanted = (query.get("fields") ?? "").split(",");
    return { status: 200, body: { indices: ["filebeat-9.1.0"], fields: typesOf(documents(Date.now()), wanted) } };
  }
  const asked = (body ?? null) as Json;
  if (path !== "/filebeat-*/_search") return failed(404, "index_not_found_exception", `no such index [${path}]`);
  const size = numberAt(asked, 10, "size");
  if (size > maxHits) return failed(400, "illegal_argument_exception", `Result window is too large, was [${size}]`);
  try {
    const range = listAt(asked, "query", "bool", "filter").find((one) => "range" in mapAt(one));
    const all = documents(numberAt(range, 0, "range", "@timestamp", "lt")).filter(compileQuery(mapAt(asked, "query")));
    const names = listAt(asked, "fields").map((one) => textAt(one, "field"));
    const hits = all
      .filter(compileQuery(at(asked, "post_filter") ?? { bool: {} }))
      .toReversed()
      .slice(0, size)
      .map((one) => ({ fields: fieldsOf(one, names) }));
    const _shards = { total: 1, successful: 1, skipped: 0, failed: 0 };
    const aggregations = aggregated(mapAt(asked, "aggs"), all);
    return { status: 200, body: { took: 3, timed_out: false, _shards, hits: { hits }, aggregations } };
  } catch (error) {
    return failed(400, "parsing_exception", error instanceof Error ? error.message : "");
  }
}

function typesOf(documents: readonly Document[], wanted: readonly string[]): unknown {
  const entries = wanted.flatMap((name) => {
    const types = documents
      .filter((one) => fieldOf(one, name) !== undefined)
      .map(({ mapping }) => (mapping === "keyword" || name.endsWith(".keyword") ? "keyword" : "text"));
    return types.length === 0 ? [] : [[name, Object.fromEntries(types.map((type) => [type, { type }]))]];
  });
  return Object.fromEntries(entries);
}

/** Each is a filter or a histogram by the minute. */
function aggregated(aggs: Json, documents: readonly Document[]): object {
  const entries = Object.entries(mapAt(aggs)).map(([name, agg]) => {
    const filter = at(agg, "filter");
    if (filter === undefined) {
      const buckets = [...Map.groupBy(documents, minuteOf)].map(([key, { length }]) => ({ key, doc_count: length }));
      return [name, { buckets }];
    }
    const fitting = documents.filter(compileQuery(filter));
    return [name, { doc_count: fitting.length, ...aggregated(mapAt(agg, "aggs"), fitting) }];
  });
  return Object.fromEntries(entries);
}

const minuteOf = ({ source }: Document): number => Math.floor(Number(source["@timestamp"]) / minuteMs) * minuteMs;

function fieldsOf(document: Document, names: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const entries = names.flatMap((name) => {
    const value = fieldOf(document, name);
    return value === undefined ? [] : [[name, [value]]];
  });
  return Object.fromEntries(entries);
}

function failed(status: number, type: string, reason: string): FakeSystemAnswer {
  return { status, body: { error: { type, reason, root_cause: [{ type, reason }] }, status } };
}
