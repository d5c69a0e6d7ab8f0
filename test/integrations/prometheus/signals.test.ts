// Tests Prometheus signals for a diagnosis: only clear regressions, their start time, and alert thresholds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { loadFake } from "../../../demo/fakes/index.ts";
import type { SignalPlace } from "../../../src/core/ports/signals.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { findRise } from "../../../src/integrations/prometheus/rise.ts";
import type { Rule } from "../../../src/integrations/prometheus/state.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { findThreshold } from "../../../src/integrations/prometheus/threshold.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

const minute = 60_000;
const range = { fromMs: 120 * minute, untilMs: 180 * minute, stepMs: 2 * minute };
const errors = { min: 0.02, surely: 0.2, needsBaseline: false };
const latency = { min: 0.25, surely: Number.POSITIVE_INFINITY, needsBaseline: true };

/** A value each two minutes for three hours: `usual`, and from the minute `since` on `value`. */
const course = (usual: number, value: number, since: number) =>
  Array.from({ length: 91 }, (_, at) => [at * 2 * minute, at * 2 >= since ? value : usual] as const);

const rises: readonly (readonly [string, ReturnType<typeof course>, typeof errors, ReturnType<typeof findRise>])[] = [
  ["errors rise to 31 %", course(0.002, 0.31, 158), errors, { value: 0.31, since: 158 * minute }],
  ["1.9 % of requests fail", course(0, 0.019, 158), errors, null],
  ["twice as many fail as usual", course(0.02, 0.04, 158), errors, null],
  ["a third has failed all the time", course(0.31, 0.31, 0), errors, { value: 0.31, since: null }],
  ["a single value is high", course(0.002, 0.31, 180), errors, null],
  [
    "it is new and fails",
    course(0, 0.1, 130).filter(([at]) => at >= 130 * minute),
    errors,
    { value: 0.1, since: null },
  ],
  ["it is well again", course(0.31, 0.002, 170), errors, null],
  ["nobody uses it any more", course(0.002, 0.31, 120).filter(([at]) => at < 170 * minute), errors, null],
  ["it takes three times as long", course(0.2, 0.7, 140), latency, { value: 0.7, since: 140 * minute }],
  ["it is new and slow", course(0, 2, 130).filter(([at]) => at >= 130 * minute), latency, null],
  ["there are no values", [], errors, null],
];

for (const [name, samples, limits, expected] of rises)
  test(`${name}: ${expected === null ? "no symptom" : "a symptom"}`, () => {
    assert.deepEqual(findRise(samples, range, limits), expected);
  });

const query = 'sum(rate(http_requests_total{namespace="shop",code=~"5.."}[5m])) / sum(rate(http_requests_total{}[5m]))';
const rule = (text: string, more: Partial<Rule> = {}): Rule => ({
  name: "Errors",
  group: "shop",
  query: text,
  labels: {},
  state: "inactive",
  error: "",
  ...more,
});
const ours = query.replace("5..", "5.*");

const thresholds: readonly (readonly [string, Rule, number | null])[] = [
  ["the same share", rule(`${ours} > 0.05`), 0.05],
  ["another namespace", rule(`${ours.replace("shop", "data")} > 0.05`), null],
  ["another service", rule(`${ours.replace("{}", '{service="cart"}')} > 0.05`), null],
  ["a percentage", rule(`100 * ${ours} > 5`), null],
  ["another metric", rule(`${ours.replaceAll("http_requests_total", "grpc_total")} > 0.05`), null],
  ["a rate", rule("sum(rate(http_requests_total[5m])) > 100"), null],
  ["a recording rule", rule(`${ours} > 0.05`, { state: "recording" }), null],
];

for (const [name, one, value] of thresholds)
  test(`a rule about ${name} gives ${value === null ? "no threshold" : "its threshold"}`, () => {
    const found = findThreshold([one], query, { namespace: "shop", workload: "checkout", pods: null });
    assert.deepEqual(found, value === null ? [] : [{ value, says: "alert Errors" }]);
  });

test("checkout fails, with a plot; the others are well, and one without metrics of requests says nothing", async (t) => {
  const fakeSystem = await loadFake(system);
  const api = await serveFake(t, fakeSystem);
  const port = portOf(t, system, api, fakeSystem);
  const untilMs = Date.UTC(2026, 0, 5, 12);
  const about = (workload: string): SignalPlace => ({
    cluster: "production",
    namespace: "shop",
    workload,
    pods: `${workload}-[a-z0-9]+-[a-z0-9]+`,
    fromMs: untilMs - 60 * minute,
    untilMs,
    zone: "Europe/Berlin",
  });
  const tell = async (workload: string) => {
    const found = await system.signals?.(port).about(about(workload));
    assert.ok(found !== undefined && !isRefusal(found));
    return found;
  };
  const [symptom, ...others] = await tell("checkout");
  assert.deepEqual(others, []);
  assert.match(symptom?.message ?? "", /^31\.\d % of requests fail$/);
  assert.ok(Math.abs((symptom?.since ?? 0) - (untilMs - 22 * minute)) <= 4 * minute);
  assert.deepEqual(
    [symptom?.picture?.unit, symptom?.picture?.bounds],
    ["share", [{ value: 0.05, says: "alert HighErrorRate" }]],
  );
  const before = api.calls.length;
  assert.deepEqual([await tell("payments"), await tell("cart")], [[], []]);
  assert.ok(api.calls.length - before <= 6, "a few queries are enough");
});

test("where nearly nobody asks, one request that fails is no symptom", async (t) => {
  const fakeSystem = await loadFake(system);
  const port = portOf(t, system, await serveFake(t, fakeSystem), fakeSystem);
  const untilMs = Date.UTC(2026, 0, 5, 12);
  const place = { cluster: "production", namespace: "shop", workload: "checkout", pods: "checkout-.*" };
  const rarely = {
    ...port,
    at: async () => ({ series: [{ labels: {}, samples: [[0, 0.01] as const] }], warnings: [] }),
  };
  const found = await system.signals?.(rarely).about({ ...place, fromMs: untilMs - 60 * minute, untilMs, zone: "UTC" });
  assert.deepEqual(found, []);
});

test("a container that is often throttled is named, and a failure of that query hides no symptom", async (t) => {
  const fakeSystem = await loadFake(system);
  const port = portOf(t, system, await serveFake(t, fakeSystem), fakeSystem);
  const tell = async (workload: string, answer: Awaited<ReturnType<typeof port.over>>) => {
    const over: typeof port.over = async (text, ...more) =>
      /throttled/.test(text) ? answer : port.over(text, ...more);
    const place = { cluster: "production", namespace: "shop", workload, pods: `${workload}-.*`, zone: "UTC" };
    const found = await system.signals?.({ ...port, over }).about({ ...place, ...range });
    return isRefusal(found) ? found.message : found?.map(({ message }) => message).join();
  };
  const rising = (to: number) => ({
    series: [{ labels: { container: "app" }, samples: course(0.04, to, 160) }],
    warnings: [],
  });
  assert.match((await tell("cart", rising(0.6))) ?? "", /^Container app is throttled at its CPU limit 60/);
  assert.equal(await tell("cart", rising(0.2)), "");
  const failed = refuse("busy", "Too many queries.", "Try again.");
  assert.equal(await tell("cart", failed), failed.message);
  assert.match((await tell("checkout", failed)) ?? "", /of requests fail$/);
});
