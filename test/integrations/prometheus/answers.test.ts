// Tests the messages shown for bad responses from Prometheus and compatible servers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { loadFake } from "../../../demo/fakes/index.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { createApi } from "../../../src/integrations/system/open.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import type { ApiFault } from "../../support/tls-api.ts";

const none = { status: "success", data: { resultType: "vector", result: [] } };
const range = { fromMs: 0, untilMs: 60_000, stepMs: 1_000 };

const badly: readonly (readonly [string, ApiFault, RegExp])[] = [
  ["Thanos without a store", { status: 200, body: { ...none, warnings: ["store a is away"] } }, /^store a is away$/],
  ["VictoriaMetrics without a part", { status: 200, body: { ...none, isPartial: true } }, /a part of its storage/],
  [
    "a step that is too fine for the server",
    { status: 400, body: { status: "error", error: "exceeded maximum resolution of 11,000 points per timeseries." } },
    /11,000 points per timeseries.*longer --step or a shorter --since/,
  ],
  ["more than fits", { status: 200, text: " ".repeat(4_100_000) }, /more for it than can be shown.*sum\(…\) by/],
];

for (const [name, trouble, says] of badly)
  test(name, async (t) => {
    const fakeSystem = await loadFake(system);
    const api = await serveFake(t, fakeSystem);
    api.failNext("GET", trouble);
    const answer = await portOf(t, system, api, fakeSystem).over("up", range);
    assert.match(isRefusal(answer) ? `${answer.message} ${answer.hint}` : answer.warnings.join(), says);
  });

test("a tenant is sent with every call, as Mimir and Thanos want it", async (t) => {
  const fakeSystem = await loadFake(system);
  const api = await serveFake(t, fakeSystem);
  const port = portOf(t, system, api, { settings: { ...fakeSystem.settings, tenant: "shop" } });
  await port.at("up", 0);
  await port.rules();
  assert.equal(api.calls.length, 2);
  for (const { headers } of api.calls)
    assert.deepEqual([headers["x-scope-orgid"], headers["thanos-tenant"]], ["shop", "shop"]);
});

test("numbers keep the digits of a port that the environment names", async (t) => {
  const api = await serveFake(t, await loadFake(system), "nothing");
  const { port } = new URL(api.url);
  const configured = {
    name: "one",
    title: "Prometheus",
    called: "Prometheus",
    url: api.url.replace(port, "$" + "{PORT}"),

    tokenEnv: null,
    caFile: writeTemporaryFile(t, "ca.pem", api.ca),
    privateAddresses: true,
    clusters: [],
    settings: undefined,
  };
  const opened = system.open(
    createApi(system, configured, () => port),
    { queries: {} },
  );
  const answer = await opened.at(port, 0);
  assert.ok(!isRefusal(answer));
  assert.equal(answer.series[0]?.samples[0]?.[1], Number(port));
});
