// Checks the fake Prometheus's behaviour against a real one, over plain HTTP in a private network.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { loadFake } from "../../../demo/fakes/index.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { gauge } from "../../../src/integrations/prometheus/gauge.ts";
import { namedQuery } from "../../../src/integrations/prometheus/named.ts";
import type { Prometheus, PromqlResult } from "../../../src/integrations/prometheus/port.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { quote } from "../../../src/integrations/prometheus/text.ts";
import { oneApproval, requestAndComplete } from "../../support/chat.ts";
import { lineOf } from "../../support/incidents.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";
import { ana, startTestEnv } from "../../support/test-env.ts";
import { startPrometheus, type Watching } from "./server.ts";
import { startShop } from "./shop.ts";

const real = async (t: TestContext, watching: Watching = {}): Promise<Prometheus> =>
  system.open(
    new JsonApi({
      system: "Prometheus",
      base: await startPrometheus(t, watching),
      headers: {},
      privateAddresses: true,
    }),
    { queries: {} },
  );

const fakeSystem = async (t: TestContext): Promise<Prometheus> =>
  portOf(t, system, await serveFake(t, await loadFake(system)), { settings: { queries: {} } });

const said = (answer: PromqlResult | Refusal): string =>
  isRefusal(answer) ? `${answer.message} ${answer.hint}` : "answered";

const wrong: readonly (readonly [string, RegExp])[] = [
  ['up{job="x', /1:8: parse error: unterminated quoted string.*character 8 of the query, here: "x$/],
  [
    'up{job="x"',
    /1:11: parse error: unexpected end of input inside braces.*character 11 of the query, which is its end\.$/,
  ],
  ["sum(up", /1:7: parse error: unclosed left parenthesis/],
  [" ", /no expression found in input/],
];

for (const [name, open] of [
  ["Debian's Prometheus", real],
  ["its stand-in", fakeSystem],
] as const)
  test(`${name} answers queries as the verb reads them`, async (t) => {
    const prometheus = await open(t);
    assert.equal(await system.examine(prometheus), null);
    const now = Date.now();
    const up = await prometheus.at("up", now);
    assert.ok(!isRefusal(up) && up.series.length > 0, said(up));
    for (const { labels, samples } of up.series)
      assert.deepEqual([labels.__name__, samples.length, samples[0]?.[1]], ["up", 1, 1]);
    const over = await prometheus.over("sum(up)", { fromMs: now - 60_000, untilMs: now, stepMs: 1_000 });
    assert.ok(!isRefusal(over), said(over));
    assert.equal(over.series[0]?.samples.at(-1)?.[1], up.series.length);
    assert.deepEqual(await prometheus.at("nothing_like_it", now), { series: [], warnings: [] });
    for (const [query, says] of wrong) assert.match(said(await prometheus.at(query, now)), says);
  });

const rules = `groups:
  - name: shop
    rules:
      - { alert: Always, expr: vector(1) > 0, labels: { severity: warning } }
      - { record: "job:up:twice", expr: "up * on () group_left () label_replace(up, 'a', 'b', '', '')" }
`;
/** Its own pods answer at the rates that they were given; nothing listens at the second address. */
const withinMs = 30_000;

/** Prometheus spreads first scrapes and evaluations over their interval. The rule fails only once two targets have data. */
async function waitUntilAllEvaluated(prometheus) {
  for (const until = Date.now() + withinMs; Date.now() < until; await pause(200)) {
    const [targets, found] = await Promise.all([prometheus.targets(), prometheus.rules()]);
    if (isRefusal(targets) || isRefusal(found)) continue;
    if (targets.every(({ health }) => health !== "unknown") && found.some(({ error }) => error)) return;
  }
}

test("Debian's Prometheus answers the named queries, and tells its targets and rules", async (t) => {
  const shop = await startShop(t);
  const prometheus = await real(t, { shop: [shop, "127.0.0.1:1"], rules });
  const pods = "checkout-[a-z0-9]+-[a-z0-9]{5}";
  const ask = async (name: string, workload: string | null) => {
    const untilMs = Date.now();
    const range = { fromMs: untilMs - 60_000, untilMs, stepMs: 1_000 };
    const place = { namespace: "shop", workload, pods: workload === null ? null : pods };
    const named = await namedQuery(prometheus, name, { place, range });
    if (isRefusal(named)) return named;
    const found = await prometheus.over(named.query, range);
    return isRefusal(found) ? found : found.series.map((one) => [one.labels, one.samples.at(-1)?.[1] ?? 0] as const);
  };
  const rounded = async (name: string, workload: string | null) => {
    for (const until = Date.now() + withinMs; ; await pause(200)) {
      const found = await ask(name, workload);
      if (!isRefusal(found) && found.length > 0)
        return found.map(([labels, value]) => [labels, Math.round(value * 100) / 100] as const);
      if (Date.now() > until) assert.fail(isRefusal(found) ? found.message : `${name} has no value`);
    }
  };
  assert.deepEqual(await rounded("errors", "checkout"), [[{}, 0.25]]);
  const served = (name: string) =>
    gauge(prometheus).served({ kind: { kind: "Deployment" }, namespace: "shop", name } as never, {
      fromMs: Date.now() - 300_000,
      untilMs: Date.now(),
    });
  const checkout = await served("checkout");
  assert.ok(checkout !== null && !isRefusal(checkout) && checkout.count > 0);
  assert.equal(checkout.errors.toFixed(2), "0.25");
  assert.equal(await served("nothing"), null);
  const all = Object.fromEntries((await rounded("errors", null)).map(([labels, value]) => [labels.workload, value]));
  assert.deepEqual(all, { checkout: 0.25, cart: 0 });
  assert.deepEqual(await rounded("latency", "checkout"), [[{}, 0.1]]);
  assert.deepEqual(await rounded("memory", "checkout"), [[{ container: "checkout" }, 1_000]]);
  for (const name of ["rate", "cpu", "throttled", "restarts"]) await rounded(name, "checkout");
  await waitUntilAllEvaluated(prometheus);
  const targets = await prometheus.targets();
  assert.ok(!isRefusal(targets));
  assert.deepEqual(targets.map(({ job, health }) => `${job} ${health}`).sort(), ["itself up", "shop down", "shop up"]);
  assert.match(targets.find(({ health }) => health === "down")?.error ?? "", /connection refused/);
  const found = await prometheus.rules();
  assert.ok(!isRefusal(found));
  assert.deepEqual(found.map(({ name, state }) => `${name} ${state}`).sort(), [
    "Always firing",
    "job:up:twice recording",
  ]);
  assert.match(found.find(({ state }) => state === "recording")?.error ?? "", /duplicate series|many-to-many/);
});

test("Debian's Prometheus reads back each text as it was put into a query", async (t) => {
  const prometheus = await real(t);
  const text = fc.string({
    unit: fc.oneof(fc.constantFrom('"', "'", "\\", "`", "}", "\n", "#"), fc.string()),
    minLength: 1,
  });
  await fc.assert(
    fc.property(text, async (given) => {
      // In what replaces, a dollar would stand for a group.
      const query = `label_replace(vector(1), "x", ${quote(given.replaceAll("$", "$$$$"))}, "", "")`;
      const answer = await prometheus.at(query, 0);
      assert.ok(!isRefusal(answer), said(answer));
      assert.equal(answer.series[0]?.labels.x ?? "", given);
    }),
    { numRuns: 300 },
  );
});

test("a rollback's card says by Debian's Prometheus that the errors fell, and its thread has the plot", async (t) => {
  const counters = { ok: 0, failed: 0, isBroken: true };
  const labels = 'namespace="shop",pod="checkout-6d5f9c7b8d-x2x4q"';
  const shop = await startShop(t, () => {
    counters.ok += counters.isBroken ? 300 : 400;
    counters.failed += counters.isBroken ? 100 : 0;
    return `http_requests_total{${labels},code="200"} ${counters.ok}\nhttp_requests_total{${labels},code="500"} ${counters.failed}\n`;
  });
  const server = { url: await startPrometheus(t, { shop: [shop] }), allowPrivateNetwork: true, clusters: "production" };
  const rule = { name: "metrics", when: { actions: "read", system: "prometheus" }, allow: true };
  const config = (text: string): string =>
    `${oneApproval(text).replace("  rules:\n", `  rules:\n    - ${JSON.stringify(rule)}\n`)}prometheus: [${JSON.stringify(server)}]
afterChange: { window: 12s }
`;
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  while (counters.failed < 300) await pause(200);
  await requestAndComplete(testEnv, ana, "rollback checkout because it fails");
  counters.isBroken = false;
  const card = await testEnv.card((one) => /Errors fell from 25 % to 0 %\./.test(lineOf(one)));
  const shared = () => testEnv.slack.calls().filter(({ args }) => /failed-requests\.png$/.test(String(args.filename)));
  await testEnv.slack.waitUntil(() => shared()[0], `the plot under ${card.ts}`, withinMs);
  assert.deepEqual(testEnv.faults, []);
});
