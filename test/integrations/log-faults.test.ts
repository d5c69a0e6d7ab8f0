// Tests that each log system's partial results are reported, and that it gets the right credential and tenant.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { LogSearch, LogSearchQuery, LogSearchResult } from "../../src/core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import { elasticsearch } from "../../src/integrations/elasticsearch/index.ts";
import { loki } from "../../src/integrations/loki/index.ts";
import type { AnySystem } from "../../src/integrations/system/define.ts";
import { openInstance } from "../../src/integrations/system/open.ts";
import { victorialogs } from "../../src/integrations/victorialogs/index.ts";
import { given } from "../contracts/log-search.ts";
import { openedOn, refused } from "../contracts/systems.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { startTlsApi, type TlsApi } from "../support/tls-api.ts";

const untilMs = Date.UTC(2026, 0, 5);
const sought: LogSearchQuery = {
  text: "",
  level: null,
  namespace: "shop",
  cluster: null,
  pods: null,
  fromMs: untilMs - 3_600_000,
  untilMs,
};

async function opened(t: TestContext, system: AnySystem): Promise<{ readonly api: TlsApi; readonly logs: LogSearch }> {
  const { api, instance } = await openedOn(t, system);
  assert.ok(instance.logs !== null);
  // The fields are known from here on.
  given(await instance.logs.lines(sought, 1));
  return { api, logs: instance.logs };
}

const warnings = (answer: LogSearchResult<unknown> | Refusal) => (isRefusal(answer) ? answer.message : answer.warnings);

test("Elasticsearch: an answer of only some shards, or of what was found in time, is said to be that", async (t) => {
  const { api, logs } = await opened(t, elasticsearch);
  const failures = [{ shard: 0, reason: { type: "x", reason: "data too large" } }];
  const _shards = { total: 5, successful: 3, failed: 2, failures };
  api.failNext("POST", { status: 200, body: { timed_out: true, _shards, hits: { hits: [] } } });
  assert.deepEqual(warnings(await logs.lines(sought, 5)), [
    "Elasticsearch ran out of time, so lines may be missing.",
    "2 of 5 shards of Elasticsearch failed, so lines may be missing: data too large.",
  ]);
});

test("a server that went away is noticed also when its fields are known", async (t) => {
  const { api, instance } = await openedOn(t, victorialogs);
  assert.equal(await instance.examine(), null);
  assert.equal(await instance.examine(), null);
  api.failNext("GET", "cut-before");
  assert.match(refused(await instance.examine()), /VictoriaLogs cannot be asked/);
});

test("Elasticsearch: its own reason is said", async (t) => {
  const { api, logs } = await opened(t, elasticsearch);
  api.failNext("POST", { status: 400, body: { error: { type: "x", reason: "no mapping found" }, status: 400 } });
  assert.match(refused(await logs.lines(sought, 5)), /answered 400 \(no mapping found\)/);
});

test("Loki: its warnings and its limit are said", async (t) => {
  const { api, logs } = await opened(t, loki);
  const data = { resultType: "streams", result: [] };
  api.failNext("GET", { status: 200, body: { status: "success", data, warnings: ["a querier is away"] } });
  assert.deepEqual(warnings(await logs.lines(sought, 5)), ["a querier is away"]);
  assert.match(refused(await logs.lines(sought, 5_001)), /answered 400 \(max entries limit per query exceeded/);
});

test("an answer that is too large is asked for with fewer lines, and refused when one line is", async (t) => {
  const { api, logs } = await opened(t, victorialogs);
  const huge = { status: 200, text: "x".repeat(4_000_001) };
  api.failNext("GET", huge);
  assert.equal(given(await logs.lines(sought, 50)).length, 5);
  for (let time = 0; time < 3; time += 1) api.failNext("GET", huge);
  assert.match(refused(await logs.lines(sought, 50)), /its answer is larger than/);
});

test("a user with a password, an API key and a tenant are sent as each system wants them", async (t) => {
  const api = await startTlsApi(() => ({
    status: 400,
    body: { error: `no: ${Buffer.from("ops:pass-4711").toString("base64")}` },
  }));
  t.after(() => api.stop());
  const ask = async (system: AnySystem, token: string, settings: object) => {
    const configured = {
      name: "one",
      title: system.title,
      called: "one",
      url: api.url,
      tokenEnv: "TOKEN",
      clusters: [],
      caFile: writeTemporaryFile(t, "ca.pem", api.ca),
      privateAddresses: true,
      settings: { fields: {}, ...settings },
    };
    // What stands in the header may be sent back.
    const said = await openInstance(system, configured, () => token).examine();
    assert.match(said?.message ?? "", token.includes(":") ? /no: \[redacted\]/ : /no: /);
    return api.calls.at(-1)?.headers ?? {};
  };
  const indexes = { index: "logs", textFields: ["message"] };
  assert.equal((await ask(elasticsearch, "ops:pass-4711", indexes)).authorization, "Basic b3BzOnBhc3MtNDcxMQ==");
  assert.equal((await ask(elasticsearch, "a2V5", indexes)).authorization, "ApiKey a2V5");
  assert.equal((await ask(loki, "t0ken", { tenant: "shop" }))["x-scope-orgid"], "shop");
  const { accountid, projectid } = await ask(victorialogs, "t0ken", { tenant: "12:3" });
  assert.deepEqual([accountid, projectid], ["12", "3"]);
});
