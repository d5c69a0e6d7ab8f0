// Runs the contracts of the fake Elasticsearch on a real OpenSearch, and tries what only a real one can do wrong.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fakeElasticsearch, sampleIndexes } from "../../../demo/fakes/elasticsearch/fake.ts";
import type { Index } from "../../../demo/fakes/elasticsearch/fake-index.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { system } from "../../../src/integrations/elasticsearch/system.ts";
import { JsonApi, type JsonRequest } from "../../../src/integrations/https/json.ts";
import { doctorOn } from "../../cli/doctor-sources-env.ts";
import { startOpenSearch } from "../../cluster/company/opensearch.ts";
import { until } from "../../cluster/until.ts";
import { grepContract } from "../../contracts/log-grep.ts";
import { logLayoutsContract } from "../../contracts/log-layouts.ts";
import { logSearchContract } from "../../contracts/log-search.ts";
import { mixedMappingsContract, type OpenIndexes } from "../../contracts/mixed-mappings.ts";

const server = await startOpenSearch({ after });
const name = "the real OpenSearch";
const untilMs = Math.floor(Date.now() / 60_000) * 60_000;
await server.add(sampleIndexes(untilMs));

const address = { system: "OpenSearch", base: server.url, headers: {}, privateAddresses: true };
const api = new JsonApi(address);
const openWith = (settings: object = {}) => system.open(api, { ...fakeElasticsearch.settings, ...settings });

/** Each set of indexes is loaded once, under a prefix of its own. */
const prefixes = new Map<readonly Index[], string>();

const open: OpenIndexes = async (_t, indexes, settings) => {
  const prefix = prefixes.get(indexes) ?? `t${prefixes.size}-`;
  if (!prefixes.has(indexes)) {
    prefixes.set(indexes, prefix);
    await server.add(indexes.map((index) => ({ ...index, name: `${prefix}${index.name}` })));
  }
  return openWith({ index: `${prefix}*`, ...settings });
};

const openWithoutPatterns: OpenIndexes = async (t, indexes) => {
  const set = (value: false | null) =>
    server.call("PUT", "/_cluster/settings", { transient: { "search.allow_expensive_queries": value } });
  await set(false);
  t.after(() => set(null));
  return open(t, indexes);
};

logSearchContract(name, async () => ({ logs: openWith(), untilMs }));
mixedMappingsContract(name, open);
logLayoutsContract(name, open);
grepContract(name, { open, openWithoutPatterns, runs: 20 });

const panics = { text: "panic", level: null, namespace: "shop", cluster: null, pods: null, fromMs: 0, untilMs };

test("a shard that is on no node is said to be missing, and the others' lines are shown", async (t) => {
  const settings = { number_of_replicas: 0, "routing.allocation.require._name": "no-such-node" };
  const { mappings } = (await server
    .call("GET", "/logstash-2026.01.05")
    .then((all) => Object.values(all ?? {})[0])) as {
    readonly mappings: object;
  };
  await server.call("PUT", "/logstash-lost?wait_for_active_shards=0", { settings, mappings });
  t.after(() => server.call("DELETE", "/logstash-lost"));
  const answer = await openWith().lines(panics, 100);
  assert.ok(!isRefusal(answer), JSON.stringify(answer));
  assert.equal(answer.found.length, 44);
  assert.match(answer.warnings.join(), /1 of \d shards of OpenSearch failed, so lines may be missing/);
});

test("a search that runs out of time says so", async () => {
  class Hurried extends JsonApi {
    override send(ask: JsonRequest) {
      return super.send(ask.method === "GET" ? ask : { ...ask, query: { ...ask.query, timeout: "0ms" } });
    }
  }
  const logs = system.open(new Hurried(address), fakeElasticsearch.settings);
  // The server may be done within the same millisecond.
  await until({ what: "a search that is not done in time", withinMs: 60_000, everyMs: 1 }, async () => {
    const answer = await logs.lines({ ...panics }, 100);
    return !isRefusal(answer) && /OpenSearch ran out of time/.test(answer.warnings.join()) ? true : undefined;
  });
});

test("doctor finds every shipper's lines by default, and names the setting that is wrong", async (t) => {
  const says = (settings: object) => doctorOn(t, { elasticsearch: { url: server.url, ...settings } });
  assert.match(await says({}), /^ok .*Its newest lines are of \d namespaces/);
  assert.match(await says({ index: "log-*" }), /^fail .*no index that fits log-\*.*as index/);
  assert.match(await says({ fields: { pod: "pod" } }), /^fail .*no field “pod”.*as fields\.pod/);
  assert.match(await says({ fields: { namespace: "kubernetes.host" }, timeField: "when" }), /^fail .*as timeField/);
  assert.match(await says({ clusterLabel: "cluster" }), /^warn .*clusterAliases\. It has: prod-eu-1/);
  assert.match(await says({ url: `${server.url}/opensearch` }), /^fail .*Check url/);
});
