// Tests that named queries give valid PromQL for any names, and that a name is never mistaken for PromQL.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { loadFake } from "../../../demo/fakes/index.ts";
import { verbs } from "../../../src/commands/index.ts";
import { findProblems } from "../../../src/config/walk-schema.ts";
import { readSetting } from "../../../src/core/config/settings.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { commandText } from "../../../src/dispatch/resolve/command-text.ts";
import { namedQuery } from "../../../src/integrations/prometheus/named.ts";
import { fillTemplate, ownQueries } from "../../../src/integrations/prometheus/own-queries.ts";
import type { Place } from "../../../src/integrations/prometheus/place.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { unitOfQuery } from "../../../src/integrations/prometheus/unit.ts";
import { parse } from "../../../src/language/parse/parse.ts";
import { readPromql } from "../../deploy/promql.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

const typedIn = (text: string) => {
  const parsed = parse(text, verbs);
  assert.ok(!isRefusal(parsed), isRefusal(parsed) ? parsed.message : "");
  return parsed;
};

const said: readonly (readonly [string, Readonly<Record<string, string>>])[] = [
  ["errors checkout", { query: "errors", target: "checkout" }],
  ["memory shop/checkout --since 6h", { query: "memory", target: "shop/checkout", since: "6h" }],
  ["queue-depth production:shop/checkout", { query: "queue-depth", target: "production:shop/checkout" }],
  ["errors", { query: "errors" }],
  ["up", { query: "up" }],
  ["up offset-5m", { query: "up offset-5m" }],
  ["up or-up", { query: "up or-up" }],
  ["up OR-up", { query: "up OR-up" }],
  ["sum by(job)(up)", { query: "sum by(job)(up)" }],
  ["up -n", { query: "up -n" }],
  ['"errors checkout"', { query: "errors checkout" }],
];

for (const [words, typed] of said)
  test(`metrics ${words}`, () => {
    const parsed = typedIn(`metrics ${words}`);
    assert.deepEqual({ ...parsed.typed }, typed);
    if (!words.startsWith('"'))
      assert.deepEqual({ ...typedIn(commandText(parsed.action, parsed.typed)).typed }, typed, "typed again");
  });

test("kubectl's -n is a namespace after a name and its target, and a minus in PromQL", () => {
  assert.equal(typedIn("metrics errors checkout -n shop").namespace, "shop");
  assert.equal(typedIn("metrics sum(a) -n").typed.query, "sum(a) -n");
});

test("what is taken for the name of a query and its target is never PromQL", async () => {
  const word = fc.oneof(
    fc.constantFrom(
      "up",
      "sum",
      "by",
      "or-up",
      "offset5m",
      "offset-5m",
      "and.5",
      "unless:x",
      "bool",
      "atan2-1",
      "1",
      "5m",
      "inf",
    ),
    fc.stringMatching(/^[a-z0-9][a-z0-9.:/_-]{0,8}$/),
  );
  await fc.assert(
    fc.property(word, word, (first, second) => {
      const { typed } = typedIn(`metrics ${first} ${second}`);
      fc.pre(typed.target !== undefined);
      assert.notDeepEqual(readPromql(`${first} ${second}`).wrong, [], `${first} ${second}`);
    }),
    { numRuns: 2_000 },
  );
});

const checkout: Place = { namespace: "shop", workload: "checkout", pods: "checkout-[a-z]+" };

test("Guarantee (input): A name inserted into a PromQL query stays a single string, whatever characters it contains", async () => {
  const text = fc.oneof(
    fc.string(),
    fc.string({ unit: fc.constantFrom('"', "'", "\\", "`", "}", "$", "#", "\n", "$pods", "a") }),
  );
  const queries = [
    'sum(x{namespace="$namespace",pod=~"$pods"}) # it\'s "$workload"',
    "sum(x{namespace='$namespace',pod=~'a$pods'})",
    "sum(x{namespace=$namespace,pod=~$pods})",
  ];
  await fc.assert(
    fc.property(fc.constantFrom(...queries), text, text, (query, namespace, pods) => {
      const read = readPromql(fillTemplate(query, { namespace, workload: null, pods }));
      assert.deepEqual(read.wrong, []);
      assert.equal(read.selected.length, 1);
      assert.deepEqual(
        read.selected[0]?.matchers.map(({ label }) => label),
        ["namespace", "pod"],
      );
    }),
    { numRuns: 2_000 },
  );
});

test("the configuration says what is wrong with a query of its own", () => {
  const wrong = (queries: Record<string, string>) => findProblems(ownQueries, queries).map(({ message }) => message);
  assert.deepEqual(wrong({ depth: 'x{namespace="$namespace"} == 5 # costs $5' }), []);
  assert.match(wrong({ "queue depth": "x" }).join(), /A name has letters/);
  assert.match(wrong({ depth: "x{pod=~`$pods`}" }).join(), /backticks/);
  assert.match(wrong({ depth: "rate(x[$__rate_interval])" }).join(), /Only \$namespace, \$workload, \$pods/);
  assert.deepEqual(readSetting(ownQueries, { depth: "x" }), { depth: "x" });
});

test("every named query is PromQL, for each family of metrics, in a workload and in a namespace", async (t) => {
  const fakeSystem = await loadFake(system);
  const port = portOf(t, system, await serveFake(t, fakeSystem), fakeSystem);
  const range = { fromMs: 0, untilMs: 3_600_000 };
  const families = [
    ["istio_requests_total", "istio_request_duration_milliseconds_bucket"],
    ["http_server_duration_milliseconds_count", "http_server_duration_milliseconds_bucket"],
    ["http_requests_total", "http_request_duration_seconds_bucket"],
  ];
  for (const known of families)
    for (const place of [checkout, { namespace: "shop", workload: null, pods: null }])
      for (const name of ["errors", "rate", "latency", "cpu", "memory", "throttled", "restarts", "orders"]) {
        const named = await namedQuery({ ...port, names: async () => known }, name, { place, range });
        assert.ok(!isRefusal(named), name);
        assert.deepEqual(readPromql(named.query).wrong, [], named.query);
        for (const { metric, matchers } of readPromql(named.query).selected)
          assert.ok(
            matchers.some(({ label, value }) => /namespace$/.test(label) && value.includes("shop")),
            metric,
          );
      }
});

const units: readonly (readonly [string, string])[] = [
  ["process_resident_memory_bytes", "bytes"],
  ['sum(process_resident_memory_bytes{job="a/b"}) by (service)', "bytes"],
  ["histogram_quantile(0.95, sum by (le) (rate(http_request_duration_seconds_bucket[5m])))", "seconds"],
  ["rate(process_cpu_seconds_total[5m])", ""],
  ["rate(node_network_receive_bytes[5m])", ""],
  ["a_bytes / b_bytes", "share"],
  [
    'sum(rate(http_requests_total{code=~"5.."}[5m])) by (a) / on (a) sum(rate(http_requests_total[5m])) > 0.05',
    "share",
  ],
  ["(sum(rate(a_total[5m])) or 0 * sum(rate(a_total[5m]))) / (sum(rate(a_total[5m])) > 0)", "share"],
  ["rate(grpc_errors_total[5m]) / rate(grpc_calls_total[5m])", "share"],
  ["1 - node_filesystem_avail_bytes / node_filesystem_size_bytes", "share"],
  ['rate(a_seconds_bucket{le="1"}[5m]) / rate(a_seconds_count[5m])', "share"],
  ["rate(container_cpu_usage_seconds_total[5m]) / kube_pod_container_resource_limits", "share"],
  ["kube_deployment_status_replicas_available / kube_deployment_spec_replicas", "share"],
  ["count(up == 0) / count(up)", "share"],
  ["100 * a_bytes / b_bytes", "percent"],
  ["(1 - a_bytes / b_bytes) * 100 > 90", "percent"],
  ["1000 * a_bytes / b_bytes", ""],
  ["a_seconds * 100", ""],
  ["a_bytes / 1024", ""],
  ["sum(a_bytes) / count(a_bytes)", ""],
  ["rate(a_seconds_sum[5m]) / rate(a_seconds_count[5m])", ""],
  ["rate(sent_bytes_total[5m]) / rate(http_requests_total[5m])", ""],
  ["rate(queries_total[5m]) / rate(http_requests_total[5m])", ""],
  ["job:request_failures:ratio_rate5m", "share"],
  ["max_over_time(a_bytes[1h]) > 5", "bytes"],
  ["count(a_bytes)", ""],
  ["a_bytes or b_seconds", ""],
  ["instance:node_memory_utilisation:ratio", "share"],
];

for (const [query, unit] of units)
  test(`the unit of ${query} is “${unit}”`, () => {
    assert.equal(unitOfQuery(query), unit);
  });
