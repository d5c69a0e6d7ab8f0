// A fake Tempo with the sample shop's traces. It understands only the TraceQL that the bot writes.

import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { resourceSpansOf, sampleAttributes } from "../system/sample-otlp.ts";
import { isLike, type SampleSpan, sampleTraces, tracesLike } from "../system/sample-traces.ts";

export const fakeTempo: FakeSystem<{ readonly datasource: string }> = { settings: { datasource: "tempo" }, answer };

const recentMs = 15 * 60_000;

/** Complete traces by id, once a search has found them. */
const found = new Map<string, readonly SampleSpan[]>();

function answer({ path, query, trouble }: FakeSystemCall): FakeSystemAnswer {
  if (path === "/api/v2/search/tag/resource.service.name/values") {
    // Without a range it reads only what is not in its blocks yet.
    const untilMs = query.has("end") ? Number(query.get("end")) * 1_000 : Date.now();
    const fromMs = query.has("start") ? Number(query.get("start")) * 1_000 : untilMs - recentMs;
    const services = new Set(
      sampleTraces({ fromMs, untilMs, trouble }).flatMap((all) => all.map((one) => one.service)),
    );
    const tagValues = [...services].sort().map((value) => ({ type: "string", value }));
    return { status: 200, body: { tagValues, metrics: {} } };
  }
  const id = /^\/api\/v2\/traces\/([0-9a-f]+)$/.exec(path)?.[1];
  if (id !== undefined) return traceOf(found.get(id) ?? []);
  if (path !== "/api/search") return { status: 404, text: "404 page not found" };
  const conditions = conditionsIn(query.get("q") ?? "");
  if (conditions === null) return { status: 400, text: "invalid TraceQL query: parse error at line 1, col 2" };
  const [fromMs = 0, untilMs = 0] = ["start", "end"].map((name) => Number(query.get(name)) * 1_000);
  const given = (name: string): string => conditions.get(name) ?? "";
  const asked = {
    service: given("resource.service.name="),
    operation: given("name="),
    namespace: given("resource.k8s.namespace.name="),
    hasFailed: conditions.has("status="),
    cluster: given("resource.cluster="),
    minMs: Number.parseInt(given("duration>=") || "0", 10) / 1_000,
  };
  const traces = tracesLike({ ...asked, trouble, fromMs, untilMs, max: Number(query.get("limit") ?? 20) }).map(
    (trace) => {
      const traceID = (trace[0]?.traceId ?? "").replace(/^0+/, "");
      found.set(traceID, trace);
      const spans = trace.filter((span) => isLike(span, asked)).map((span) => hitOf(span, conditions));
      return { traceID, spanSets: [{ spans, matched: spans.length }] };
    },
  );
  const metrics = { completedJobs: 1, totalJobs: 1 };
  return { status: 200, body: { ...(traces.length === 0 ? {} : { traces }), metrics } };
}

/** Returns the conditions by name and operator; null for an invalid query. */
function conditionsIn(query: string): ReadonlyMap<string, string> | null {
  const one = String.raw`[\w.]+(?:!=|>=|=)(?:"(?:[^"\\]|\\["\\])*"|\w+)`;
  const [, inner] = new RegExp(`^\\{(${one}(?: && ${one})*)\\} with \\(most_recent=true\\)$`, "u").exec(query) ?? [];
  if (inner === undefined) return null;
  const all = inner.matchAll(/([\w.]+(?:!=|>=|=))(?:"((?:[^"\\]|\\["\\])*)"|(\w+))/gu);
  return new Map([...all].map(([, name = "", text, word = ""]) => [name, text?.replaceAll(/\\(.)/g, "$1") ?? word]));
}

/** With the attributes that the query names, and no others. */
const hitOf = (span: SampleSpan, conditions: ReadonlyMap<string, string>): unknown => ({
  spanID: span.id,
  startTimeUnixNano: `${span.startMs}000000`,
  durationNanos: `${span.ms}000000`,
  attributes: sampleAttributes(span).filter(({ key }) => conditions.has(`resource.${key}=`)),
});

function traceOf(spans: readonly SampleSpan[]): FakeSystemAnswer {
  if (spans.length === 0) return { status: 404, text: "trace not found" };
  const writing = { id: (hex: string) => Buffer.from(hex, "hex").toString("base64"), failed: "STATUS_CODE_ERROR" };
  return { status: 200, body: { trace: { resourceSpans: spans.map((span) => resourceSpansOf(span, writing)) } } };
}
