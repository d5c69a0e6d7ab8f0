// Checks the fake Jaeger's behaviour against a real one.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fakeJaeger } from "../../../demo/fakes/jaeger/fake.ts";
import { sampleTraces } from "../../../demo/fakes/system/sample-traces.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { system } from "../../../src/integrations/jaeger/system.ts";
import { given, traceSearchContract } from "../../contracts/trace-search.ts";
import { serveFake } from "../../support/serve-fake.ts";
import { startJaeger } from "./server.ts";

const untilMs = Date.now();
const range = { fromMs: untilMs - 240 * 60_000, untilMs };
const base = await startJaeger({ after }, range);
const settings = { system: "Jaeger", base, headers: {}, privateAddresses: true };
const api = new JsonApi(settings);
const traces = system.open(api, {});

// First, because Jaeger would change a trace only when it is first read.
test("a search leaves the stored traces as they are", async () => {
  const id = sampleTraces(range)[1]?.[0]?.traceId;
  const stored = async () => (await fetch(`${base}/api/v3/traces/${id}?raw_traces=true`)).text();
  const before = await stored();
  assert.match(before, /checkout/);
  await traces.sample("checkout", range);
  assert.equal(await stored(), before);
});

traceSearchContract("the real Jaeger", async () => ({ traces, untilMs, ignoresAttributes: true }));

test("all failures are counted among more traces than one search gives, and a link has an id that Jaeger knows", async () => {
  const sought = { service: "checkout", operation: null, namespace: null, cluster: null, ...range };
  const { failed, failedCount, hasMoreFailed, warnings } = given(await traces.find(sought, 1));
  assert.deepEqual([failedCount, hasMoreFailed, warnings], [2, false, []]);
  assert.equal(failed[0]?.page, `${base}/trace/${failed[0]?.id}`);
  assert.equal((await fetch(`${base}/api/traces/${failed[0]?.id}`)).status, 200);
});

test("the fake has Jaeger's statuses and words for a search that is wrong or finds nothing", async (t) => {
  const { url, ca } = await serveFake(t, fakeJaeger, "nothing");
  const fake = new JsonApi({ ...settings, base: url, ca });
  const times = "query.start_time_min=2020-01-01T00:00:00Z&query.start_time_max=2020-01-01T01:00:00Z";
  for (const query of ["", times, `${times}&query.num_traces=1`]) {
    const ask = async (server: JsonApi) => {
      const path = `/api/v3/traces?query.service_name=nowhere&${query}`;
      const { status, text = "" } = await server.send({ method: "GET", path });
      return [status, JSON.parse(text)];
    };
    assert.deepEqual(await ask(fake), await ask(api));
  }
});
