// Tests that each trace system's partial results are reported, and that links use its public address.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { tracesMessage } from "../../src/commands/cluster/logs/trace-answer.ts";
import type { TraceSearchQuery } from "../../src/core/ports/trace-search.ts";
import { jaeger } from "../../src/integrations/jaeger/index.ts";
import { tempo } from "../../src/integrations/tempo/index.ts";
import { system as tempoSystem } from "../../src/integrations/tempo/system.ts";
import { zipkin } from "../../src/integrations/zipkin/index.ts";
import { plainTextOf } from "../commands/make.ts";
import { openedOn, refused } from "../contracts/systems.ts";
import { given } from "../contracts/trace-search.ts";
import { portOf, serveFake } from "../support/serve-fake.ts";

const untilMs = Date.UTC(2026, 0, 5);
const sought: TraceSearchQuery = {
  service: "checkout",
  operation: null,
  namespace: null,
  cluster: null,
  fromMs: untilMs - 3_600_000,
  untilMs,
};

test("Tempo: an answer of only some parts, and a part of a trace, are said to be that", async (t) => {
  const { api, instance } = await openedOn(t, tempo);
  const metrics = { completedJobs: 3, totalJobs: 5 };
  api.failNext("GET", { status: 200, body: { metrics } });
  api.failNext("GET", { status: 200, body: { metrics } });
  assert.deepEqual(given(await (instance.traces ?? assert.fail()).find(sought, 5)).warnings, [
    "Tempo searched only 3 of 5 parts, so traces may be missing.",
  ]);
  const spans = [{ spanID: "1", startTimeUnixNano: `${untilMs - 1_000}000000`, durationNanos: "1500000" }];
  const hit = { status: 200, body: { traces: [{ traceID: "ab", spanSets: [{ spans }] }], metrics: {} } };
  for (const answer of [hit, hit, { status: 200, body: { status: "PARTIAL", trace: {} } }]) api.failNext("GET", answer);
  const { failed, warnings } = given(await (instance.traces ?? assert.fail()).find(sought, 5));
  assert.deepEqual([failed[0]?.span.tookMs, warnings], [1.5, ["Tempo gave only a part of the trace ab."]]);
});

test("Tempo: a trace that can't be read in full is still shown, and why", async (t) => {
  const { api, instance } = await openedOn(t, tempo);
  const spans = [{ spanID: "1", startTimeUnixNano: `${untilMs - 1_000}000000`, durationNanos: "1500000" }];
  const hit = { status: 200, body: { traces: [{ traceID: "ab", spanSets: [{ spans }] }], metrics: {} } };
  for (const answer of [hit, hit, { status: 503, body: "" }]) api.failNext("GET", answer);
  const { failed, warnings } = given(await (instance.traces ?? assert.fail()).find(sought, 5));
  assert.equal(failed.length, 1);
  assert.match(warnings.join(), /Tempo cannot be asked: it answered 503/);
});

test("an answer that is too large is asked for with fewer traces", async (t) => {
  for (const system of [jaeger, zipkin]) {
    const { api, instance } = await openedOn(t, system);
    const huge = { status: 200, text: "x".repeat(4_000_001) };
    api.failNext("GET", huge);
    api.failNext("GET", huge);
    const { failed, hasSlower } = given(await (instance.traces ?? assert.fail()).find(sought, 5));
    assert.deepEqual([failed.length, hasSlower], [2, true]);
    for (let time = 0; time < 6; time += 1) api.failNext("GET", huge);
    assert.match(refused(await (instance.traces ?? assert.fail()).find(sought, 5)), /its answer is larger than/);
  }
});

async function pageIn(t: TestContext, settings: { readonly page?: string }): Promise<string | null | undefined> {
  const api = await serveFake(t, await loadFake(tempo));
  const port = portOf(t, tempoSystem, api, { settings: { datasource: "traces-1", ...settings } });
  return given(await port.find(sought, 1)).failed[0]?.page;
}

test("Tempo's traces open in the Grafana that is configured, and without one there is no link", async (t) => {
  assert.equal(await pageIn(t, {}), null);
  const page = new URL((await pageIn(t, { page: "https://grafana.example.com/g/" })) ?? "");
  assert.equal(`${page.origin}${page.pathname}`, "https://grafana.example.com/g/explore");
  const { trace } = JSON.parse(page.searchParams.get("panes") ?? "") as {
    readonly trace: { readonly queries: readonly { readonly query: string; readonly datasource: unknown }[] };
  };
  assert.deepEqual(trace.queries[0]?.datasource, { type: "tempo", uid: "traces-1" });
  assert.match(trace.queries[0]?.query ?? "", /^[0-9a-f]+$/);
});

/** Jaeger before 2.19 does not read `query.attributes`. The sample has one trace of checkout every two minutes. */
async function oldJaeger(t: TestContext, maxTraces: number) {
  const fake = await loadFake(jaeger);
  const answer: typeof fake.answer = (call) => {
    call.query.delete("query.attributes");
    if (Number(call.query.get("query.num_traces")) > maxTraces) return { status: 200, text: "x".repeat(4_000_001) };
    return fake.answer({ ...call, trouble: { fromMs: untilMs - 10 * 3_600_000, untilMs: untilMs - 9 * 3_600_000 } });
  };
  const { traces } = (await openedOn(t, { ...jaeger, fakeSystem: async () => ({ ...fake, answer }) })).instance;
  const day = { ...sought, fromMs: untilMs - 24 * 3_600_000 };
  const found = given(await (traces ?? assert.fail()).find(day, 5));
  return plainTextOf(tracesMessage({ ...found, query: day, server: "Jaeger" }));
}

test("Jaeger before 2.19: failed traces are found among many newer ones", async (t) => {
  assert.match(await oldJaeger(t, 1_000), /\b15 failed/);
});

test("Jaeger before 2.19: where not all traces can be read, the answer does not say that none failed", async (t) => {
  const answer = await oldJaeger(t, 200);
  assert.match(answer, /none failed of the newest traces[\s\S]*only the newest were looked at/);
});

test("Jaeger 1.31: a search and the sample for doctor say that it is too old", async (t) => {
  const fake = await loadFake(jaeger);
  // As the real one answers. Without attributes it sends spans under a name that OTLP has given up.
  const answer: typeof fake.answer = ({ query }) => {
    const message = `more than one value provided for key ${query.get("query.attributes")} in map Attributes`;
    return query.has("query.attributes")
      ? { status: 400, body: { error: message, code: 3, message } }
      : { status: 200, body: { result: { resourceSpans: [{ instrumentationLibrarySpans: [] }] } } };
  };
  const port = portOf(t, jaeger, await serveFake(t, { ...fake, answer }), { settings: {} });
  for (const result of [await port.find(sought, 5), await port.sample("checkout", sought)])
    assert.match(refused(result), /Jaeger is too old.*version 2/);
});

test("Jaeger: the side that was called is found where both sides of a call share one id, at its exact time", async (t) => {
  const startMs = untilMs - 999;
  const span = (stringValue: string, ms: number, more: object) => {
    const times = { startTimeUnixNano: `${startMs}000000`, endTimeUnixNano: `${startMs + ms}000000` };
    const resource = { attributes: [{ key: "service.name", value: { stringValue } }] };
    return { resource, scopeSpans: [{ spans: [{ traceId: "1", status: { code: 2 }, ...times, ...more }] }] };
  };
  const resourceSpans = [
    span("checkout", 90, { spanId: "a", kind: 2 }),
    span("checkout", 80, { spanId: "b", parentSpanId: "a", kind: 3 }),
    span("cart", 70, { spanId: "b", parentSpanId: "a", kind: 2 }),
  ];
  const api = await serveFake(t, { answer: () => ({ status: 200, body: { result: { resourceSpans } } }) });
  const [trace] = given(await portOf(t, jaeger, api, { settings: {} }).find(sought, 1)).failed;
  assert.deepEqual([trace?.cause.service, trace?.span.startMs], ["cart", startMs]);
});
