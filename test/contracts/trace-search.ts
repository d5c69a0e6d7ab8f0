// The contract tests of a trace system, fake or real, that holds the sample shop's traces.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { sampleCluster } from "../../demo/fakes/system/sample-logs.ts";
import type { FoundTrace, FoundTraces, TraceSearch, TraceSearchQuery } from "../../src/core/ports/trace-search.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import type { AnySystem } from "../../src/integrations/system/define.ts";
import { apiFailures, openedOn, refused, replacing } from "./systems.ts";

export interface TraceHarness {
  readonly traces: TraceSearch;
  /** The end of what it holds. */
  readonly untilMs: number;
  /** The server sends traces of every namespace and cluster. The bot leaves them out, and says so. */
  readonly ignoresAttributes?: true;
}

const minuteMs = 60_000;

export function given(answer: FoundTraces | Refusal): FoundTraces {
  assert.ok(!isRefusal(answer), isRefusal(answer) ? answer.message : "");
  return answer;
}

const ofCheckout = (untilMs: number, more: Partial<TraceSearchQuery> & { readonly minutes?: number } = {}) => {
  const { minutes = 60, ...sought } = more;
  const fromMs = untilMs - minutes * minuteMs;
  return { service: "checkout", operation: null, namespace: null, cluster: null, fromMs, untilMs, ...sought };
};

/** Where names are written in small letters, too. */
const what = ({ span, cause }: FoundTrace): readonly unknown[] => [
  ...[span.name.toLowerCase(), span.tookMs, cause.service, cause.name.toLowerCase(), cause.tookMs],
];

const leftOut = "Some traces were left out";
const headsOf = (warnings: readonly string[]) => warnings.map((warning) => warning.split(":")[0]);

export function traceSearchContract(name: string, open: (t: TestContext) => Promise<TraceHarness>): void {
  test(`${name}: requests that failed come newest first, with where they failed, in milliseconds`, async (t) => {
    const { traces, untilMs } = await open(t);
    const { failed, failedCount, hasMoreFailed } = given(await traces.find(ofCheckout(untilMs), 5));
    assert.deepEqual(failed.map(what), [
      ["post /orders", 1_250, "payments", "post /charge", 1_200],
      ["post /orders", 310, "payments", "post /charge", 290],
    ]);
    assert.deepEqual(
      failed.map(({ span }) => (untilMs - span.startMs) / minuteMs),
      [4, 9],
    );
    assert.ok(failed.every(({ span, cause }) => span.hasFailed && cause.hasFailed));
    assert.deepEqual([failedCount, hasMoreFailed], [2, false]);
  });

  test(`${name}: the slowest come first, also when they are older than what one search gives`, async (t) => {
    const { traces, untilMs } = await open(t);
    const { slow } = given(await traces.find(ofCheckout(untilMs, { minutes: 240 }), 3));
    assert.deepEqual(slow.map(what), [
      ["post /orders", 3_100, "postgres", "update accounts", 2_900],
      ["post /orders", 2_410, "checkout", "select orders", 2_200],
      ["post /orders", 320, "checkout", "post /orders", 320],
    ]);
  });

  test(`${name}: only the time and the operation that are asked for are looked at`, async (t) => {
    const { traces, untilMs } = await open(t);
    const count = async (more: Parameters<typeof ofCheckout>[1]): Promise<number> => {
      const { failed, slow } = given(await traces.find(ofCheckout(untilMs, more), 99));
      return failed.length + slow.length;
    };
    assert.deepEqual(await Promise.all([{ minutes: 3 }, { minutes: 5 }, { minutes: 12 }].map(count)), [1, 2, 7]);
    assert.equal(await count({ operation: "SELECT orders" }), 1);
    const recent = ofCheckout(untilMs - 6 * minuteMs, { fromMs: untilMs - 10 * minuteMs });
    assert.equal(given(await traces.find(recent, 9)).failed.length, 1);
  });

  test(`${name}: no match is an empty answer and no refusal`, async (t) => {
    const { traces, untilMs, ignoresAttributes } = await open(t);
    for (const more of [{ service: "nowhere" }, { operation: "GET /nothing" }, { namespace: "elsewhere" }]) {
      const { failed, slow, warnings } = given(await traces.find(ofCheckout(untilMs, more), 5));
      assert.deepEqual([failed, slow], [[], []]);
      assert.deepEqual(headsOf(warnings), ignoresAttributes && "namespace" in more ? [leftOut] : []);
    }
  });

  test(`Guarantee (input): A namespace's traces reveal nothing that ran in another namespace: ${name}`, async (t) => {
    const { traces, untilMs } = await open(t);
    const sought = ofCheckout(untilMs, { minutes: 240, namespace: "shop" });
    const { slow } = given(await traces.find(sought, 1));
    assert.deepEqual(slow.map(what), [["post /orders", 3_100, "payments", "post /charge", 3_000]]);
    const elsewhere = given(await traces.find({ ...sought, service: "postgres" }, 5));
    assert.deepEqual([...elsewhere.failed, ...elsewhere.slow], []);
    for (const namespace of ["", "shop and error", 'shop" || true || "', "shop,data"])
      assert.match(refused(await traces.find({ ...sought, namespace }, 5)), /is not the name of a namespace/);
  });

  test(`Guarantee (input): Names in a trace search are never interpreted as query syntax: ${name}`, async (t) => {
    const { traces, untilMs } = await open(t);
    for (const text of ['checkout" || name!="', "checkout\\", "a\nb", "*", "checkout&limit=1", "\ud800", "}", "🦜"])
      for (const more of [{ service: text }, { operation: text }]) {
        const { failed, slow } = given(await traces.find(ofCheckout(untilMs, more), 5));
        assert.deepEqual([...failed, ...slow], [], text);
      }
  });

  test(`${name}: only traces with one of the cluster's values are found`, async (t) => {
    const { traces, untilMs, ignoresAttributes } = await open(t);
    const find = async (values: readonly string[]) => {
      const sought = ofCheckout(untilMs, { cluster: { label: "cluster", values } });
      const { failedCount, warnings } = given(await traces.find(sought, 5));
      return [failedCount, headsOf(warnings)];
    };
    assert.deepEqual(await find(["production", sampleCluster]), [2, []]);
    assert.deepEqual(await find(["staging"]), [0, ignoresAttributes ? [leftOut] : []]);
  });

  test(`${name}: its services are known, also one whose last trace is hours old`, async (t) => {
    const { traces, untilMs } = await open(t);
    assert.deepEqual(await traces.services({ fromMs: untilMs - 6 * 3_600_000, untilMs }), [
      "checkout",
      "payments",
      "postgres",
      "search",
    ]);
  });
}

/** The stand-in alone: what goes wrong there is said, with the server's name and without its token. */
export function traceFailureContract(system: AnySystem): void {
  const untilMs = Date.UTC(2026, 0, 5);
  const staging = { cluster: { label: "cluster", values: ["staging"] } };
  const wrongServers = [
    ["another namespace", replacing(system, "call", ["billing", "shop"]), { namespace: "billing" }],
    ["no namespace", replacing(system, "answer", ["shop", ""]), { namespace: "shop" }],
    ["another cluster", replacing(system, "call", ["staging", sampleCluster]), staging],
  ] as const;
  test(`Guarantee (input): A trace search neither shows nor counts traces that come from outside the requested scope or have an unknown origin: ${system.title}`, async (t) => {
    for (const [what, wrong, more] of wrongServers) {
      const { traces } = (await openedOn(t, wrong)).instance;
      assert.ok(traces !== null);
      const { failed, failedCount, slow, warnings } = given(await traces.find(ofCheckout(untilMs, more), 5));
      assert.deepEqual([failed, failedCount, slow], [[], 0, []], what);
      assert.match(warnings.join(), /Some traces were left out/, what);
    }
  });
  for (const [name, trouble, says] of apiFailures)
    test(`${system.title}, traces: ${name} is a refusal that names the server and no secret`, async (t) => {
      const { api, instance } = await openedOn(t, system);
      assert.ok(instance.traces !== null);
      given(await instance.traces.find(ofCheckout(untilMs), 5));
      api.failNext("GET", trouble);
      const said = refused(await instance.traces.find(ofCheckout(untilMs), 5));
      assert.match(said, says);
      assert.ok(said.includes(system.title), said);
    });
}
