// Checks the fake Zipkin's behaviour against a real one.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { system } from "../../../src/integrations/zipkin/system.ts";
import { given, traceSearchContract } from "../../contracts/trace-search.ts";
import { startZipkin } from "./server.ts";

const untilMs = Date.now();
const base = await startZipkin({ after }, { untilMs, minutes: 240 });
const api = new JsonApi({ system: "Zipkin", base, headers: {}, privateAddresses: true });

traceSearchContract("the real Zipkin", async () => ({ traces: system.open(api, {}), untilMs }));

test("a link leads to the page of the trace, and its own words are said", async () => {
  const sought = {
    service: "checkout",
    operation: null,
    namespace: null,
    cluster: null,
    fromMs: untilMs - 600_000,
    untilMs,
  };
  const [trace] = given(await system.open(api, {}).find(sought, 1)).failed;
  assert.equal(trace?.page, `${base}/zipkin/traces/${trace?.id}`);
  assert.equal((await fetch(`${base}/api/v2/trace/${trace?.id}`)).status, 200);
  assert.equal((await fetch(trace?.page ?? "")).status, 200);
  const wrong = await api.read("/api/v2/traces", { query: { lookback: "0" } });
  assert.match(isRefusal(wrong) ? wrong.message : "", /answered 400 \(lookback <= 0\)/);
});

test("the side that was called is found where both sides of a call share one id", async () => {
  const traceId = "00000000000000000000000000005a5a";
  const timestamp = (untilMs - 30_000) * 1_000;
  const span = (serviceName: string, more: object) => ({ traceId, timestamp, localEndpoint: { serviceName }, ...more });
  const failed = { tags: { error: "" } };
  const sent = [
    span("web", { id: "000000000000000a", name: "get /", duration: 90_000, ...failed }),
    span("web", { id: "000000000000000b", parentId: "000000000000000a", kind: "CLIENT", duration: 80_000, ...failed }),
    span("cart", {
      id: "000000000000000b",
      parentId: "000000000000000a",
      kind: "SERVER",
      shared: true,
      name: "get /cart",
      duration: 70_000,
      ...failed,
    }),
  ];
  const headers = { "content-type": "application/json" };
  await fetch(`${base}/api/v2/spans`, { method: "POST", headers, body: JSON.stringify(sent) });
  const sought = { service: "web", operation: null, namespace: null, cluster: null, fromMs: untilMs - 60_000, untilMs };
  const [trace] = given(await system.open(api, {}).find(sought, 1)).failed;
  assert.deepEqual([trace?.span.name, trace?.cause.service, trace?.cause.name], ["get /", "cart", "get /cart"]);
});
