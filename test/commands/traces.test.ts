// Tests `traces`: whose traces people see, which system is queried, and how a partial result is reported.

import assert from "node:assert/strict";
import { test } from "node:test";
import { traces } from "../../src/commands/cluster/traces.ts";
import { emptyScope } from "../../src/core/config/cluster-scope.ts";
import type { Access } from "../../src/core/kube/access.ts";
import type { Message } from "../../src/core/messages/message.ts";
import type { Caller, Clusters } from "../../src/core/ports/clusters.ts";
import type { Systems, TraceServer } from "../../src/core/ports/systems.ts";
import type { FoundTrace, TraceSearch, TraceSearchQuery } from "../../src/core/ports/trace-search.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import { readArgs } from "../../src/core/verbs/read-args.ts";
import { commandContext, plainTextOf, refusedAs } from "./make.ts";

const span = {
  service: "checkout",
  name: "GET /",
  startMs: commandContext.requestedAt,
  tookMs: 1_250,
  hasFailed: true,
};
const trace: FoundTrace = { id: "4bf9", span, cause: span, page: null };

class FakeTraceSearch implements TraceSearch {
  readonly asked: TraceSearchQuery[] = [];
  listed = 0;
  async services() {
    this.listed += 1;
    return ["checkout"];
  }
  async find(sought: TraceSearchQuery) {
    this.asked.push(sought);
    const found = { failed: [trace], failedCount: 1, slow: [], hasMoreFailed: true, hasSlower: true };
    return { ...found, warnings: ["Tempo searched only 3 of 5 parts, so traces may be missing."] };
  }
}

const serverOf = (system: string, name: string, clusters: readonly string[] = []) => {
  const kept = new FakeTraceSearch();
  const key = name === system ? name : `${system}/${name}`;
  return {
    system,
    name,
    key,
    title: `${system} ${name}`,
    clusters,
    port: null,
    traces: kept,
    kept,
    clusterScope: { ...emptyScope, clusters },
  };
};

/** Each cluster lets people read the logs of these namespaces. */
function clustersWith(readable: Readonly<Record<string, readonly string[]>>, reviews: unknown[] = []): Clusters {
  const canI = (name: string) => async (subject: Caller, access: Access) => {
    reviews.push([name, subject, access]);
    return { allowed: readable[name]?.includes(access.namespace ?? "") === true, reason: "" };
  };
  const get = (name: string) => (Object.hasOwn(readable, name) ? { info: { name }, canI: canI(name) } : null);
  return { all: () => Object.keys(readable).map((name) => ({ name })), get } as unknown as Clusters;
}

const systemsOf = (servers: readonly TraceServer[]): Systems => ({
  instances: () => [],
  logs: () => [],
  traces: () => servers,
  gauges: () => [],
  signals: () => [],
});

function argsOf(typed: Readonly<Record<string, string>>) {
  const args = readArgs(traces.params, { service: "checkout", ...typed }, {});
  assert.ok(!isRefusal(args));
  return args;
}

async function shown(
  servers: readonly TraceServer[],
  clusters: Clusters,
  typed: Readonly<Record<string, string>> = {},
): Promise<Message | Refusal> {
  const args = argsOf(typed);
  const facts = await traces.observe({ clusters, systems: systemsOf(servers) }, args, commandContext);
  return isRefusal(facts) ? facts : traces.answer(facts, args, commandContext);
}

const looked = (servers: readonly TraceServer[], clusters: Clusters, typed: Readonly<Record<string, string>> = {}) =>
  traces.looksAt?.({ clusters, systems: systemsOf(servers) }, argsOf(typed));

test("Guarantee (kubernetes): A person sees a namespace's traces only if the cluster lets them read its pod logs", async () => {
  const [server, reviews] = [serverOf("tempo", "tempo", ["production", "staging"]), [] as unknown[]];
  const one = clustersWith({ production: ["shop"], staging: ["data"] }, reviews);
  const refused = refusedAs(await shown([server], one, { namespace: "shop" }));
  assert.match(refused, /cluster-forbids: staging does not let you read logs in namespace shop/);
  assert.deepEqual([server.kept.asked.length, server.kept.listed], [0, 0]);
  const access = { verb: "get", group: "", resource: "pods", subresource: "log", namespace: "shop" };
  assert.deepEqual(reviews[0], ["production", { kind: "person", person: commandContext.person, role: null }, access]);
  const both = clustersWith({ production: ["shop"], staging: ["shop"] });
  assert.ok(!isRefusal(await shown([server], both, { namespace: "shop" })));
  assert.equal(server.kept.asked[0]?.namespace, "shop");
  // The names of all services are of all namespaces.
  assert.equal(server.kept.listed, 0);
});

test("the policy is asked about the namespace in each cluster, or about the system itself", async () => {
  const clusters = clustersWith({ production: [], staging: [] });
  const [known, unknown] = [serverOf("zipkin", "zipkin", ["production"]), serverOf("zipkin", "edge")];
  const namespace = "shop";
  const of = (cluster: string) => {
    return { kind: "system", system: "zipkin", cluster, of: { kind: "namespace", cluster, namespace } };
  };
  assert.deepEqual(await looked([known], clusters, { namespace }), [of("production")]);
  assert.deepEqual(await looked([unknown], clusters, { namespace }), [of("production"), of("staging")]);
  assert.deepEqual(await looked([known], clusters), [{ kind: "system", system: "zipkin", cluster: "production" }]);
  assert.deepEqual(await looked([unknown], clusters), [{ kind: "system", system: "zipkin", cluster: null }]);
});

test("of several trace systems the cluster's own is asked, or the named one", async () => {
  const clusters = clustersWith({ production: [], staging: [] });
  const east = serverOf("jaeger", "east", ["production"]);
  const west = serverOf("jaeger", "west", ["staging"]);
  const edge = serverOf("zipkin", "zipkin");
  const servers = [east, west, edge];
  const asked = async (typed: Readonly<Record<string, string>>): Promise<readonly number[]> => {
    const before = servers.map(({ kept }) => kept.asked.length);
    assert.ok(!isRefusal(await shown(servers, clusters, typed)));
    return servers.map(({ kept }, index) => kept.asked.length - (before[index] ?? 0));
  };
  assert.deepEqual(await asked({ cluster: "production" }), [1, 0, 0]);
  assert.deepEqual(await asked({ cluster: "staging", system: "jaeger" }), [0, 1, 0]);
  assert.deepEqual(await asked({ cluster: "production", system: "jaeger", instance: "west" }), [0, 1, 0]);
  assert.deepEqual(await asked({ cluster: "production", instance: "west" }), [0, 1, 0]);
  assert.deepEqual(await asked({ cluster: "production", system: "zipkin" }), [0, 0, 1]);
  assert.match(refusedAs(await shown(servers, clusters)), /3 trace systems could be meant/);
  assert.match(refusedAs(await shown([], clusters)), /no-such-system: No trace system is configured/);
});

test("an answer that is not whole says so, and a trace without a page is named by its id", async () => {
  const text = plainTextOf(await shown([serverOf("tempo", "tempo")], clustersWith({ production: [] })));
  assert.match(
    text,
    /at least 1 failed[\s\S]*only 3 of 5 parts[\s\S]*1\.25 s[\s\S]*4bf9[\s\S]*There may be slower ones/,
  );
});

test("what was not searched, and a period whose start has no trace, are said first", async () => {
  const server = serverOf("tempo", "tempo", ["production"]);
  const all = await server.kept.find({} as TraceSearchQuery);
  server.kept.find = async ({ untilMs }) => ({ ...all, failed: untilMs < commandContext.requestedAt ? [] : [trace] });
  const said = await shown([server], clustersWith({ production: ["shop"] }), { namespace: "shop", since: "20d" });
  assert.ok(!isRefusal(said));
  assert.match(JSON.stringify(said.parts[0]), /searched only 3 of 5 parts.*may not cover the 20d asked for.*first 2d/);
});
