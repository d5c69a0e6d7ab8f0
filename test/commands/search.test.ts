// Tests `search`: whose logs it reads, which log system it queries, and how it presents the results.

import assert from "node:assert/strict";
import { test } from "node:test";
import { findRise } from "../../src/commands/cluster/logs/log-answer.ts";
import { findPatterns, plainLine } from "../../src/commands/cluster/logs/log-text.ts";
import { search } from "../../src/commands/cluster/search.ts";
import { emptyScope } from "../../src/core/config/cluster-scope.ts";
import type { Access } from "../../src/core/kube/access.ts";
import type { Message } from "../../src/core/messages/message.ts";
import type { Caller, Clusters } from "../../src/core/ports/clusters.ts";
import type { LogLine, LogSearch, LogSearchQuery } from "../../src/core/ports/log-search.ts";
import type { LogServer } from "../../src/core/ports/systems.ts";
import { noSystems } from "../../src/core/ports/systems.ts";
import { isRefusal, type Refusal, refuse } from "../../src/core/refusal.ts";
import { redactedStart } from "../../src/core/secrets/redacted-start.ts";
import { oneLine } from "../../src/core/text/one-line.ts";
import type { Target } from "../../src/core/verbs/params.ts";
import { commandContext, plainTextOf, refTo, refusedAs } from "./make.ts";

const line = (text: string): LogLine => ({
  atMs: commandContext.requestedAt,
  namespace: "shop",
  pod: "checkout-1",
  text,
});

class FakeLogSearch implements LogSearch {
  readonly asked: LogSearchQuery[] = [];
  lost: Refusal | null = null;
  readonly all: readonly LogLine[];
  constructor(all: readonly LogLine[] = [line("timeout after 20 ms")]) {
    this.all = all;
  }
  async lines(sought: LogSearchQuery, max: number) {
    this.asked.push(sought);
    return { found: this.all.slice(0, max), warnings: [] };
  }
  async perMinute() {
    return this.lost ?? { found: [0, this.all.length], warnings: [] };
  }
  async patterns() {
    return null;
  }
}

const serverOf = (logs: LogSearch, name: string, clusters: readonly string[] = []): LogServer => ({
  system: "loki",
  name,
  key: `loki/${name}`,
  title: `Loki ${name}`,
  clusters,
  port: null,
  logs,
  clusterScope: { ...emptyScope, clusters },
});

/** Each cluster lets people read the logs of these namespaces; null is all of them. */
function clustersWith(
  readable: Readonly<Record<string, readonly (string | null)[]>>,
  reviews: unknown[] = [],
): Clusters {
  const names = Object.keys(readable);
  const canI = (name: string) => async (subject: Caller, access: Access) => {
    reviews.push([name, subject, access]);
    return { allowed: readable[name]?.includes(access.namespace) === true, reason: "" };
  };
  const get = (name: string) =>
    names.includes(name) ? { info: { name }, canI: canI(name), kinds: async () => [] } : null;
  return { all: () => names.map((name) => ({ name })), get } as unknown as Clusters;
}

const shop: Target = { kind: "namespace", cluster: "production", namespace: "shop" };

async function searched(
  servers: readonly LogServer[],
  clusters: Clusters,
  { target = shop, system }: { readonly target?: Target; readonly system?: string } = {},
): Promise<Message | Refusal> {
  const args = { text: "timeout", since: undefined, level: undefined, target, system };
  const facts = await search.observe(
    { clusters, systems: { ...noSystems, logs: () => servers } },
    args,
    commandContext,
  );
  return isRefusal(facts) ? facts : search.answer(facts, args, commandContext);
}

test("Guarantee (kubernetes): A person can search logs only where the cluster lets them read pod logs", async () => {
  const [kept, reviews] = [new FakeLogSearch(), [] as unknown[]];
  const servers = [serverOf(kept, "one", ["production"])];
  const clusters = clustersWith({ production: ["data"] }, reviews);
  assert.match(refusedAs(await searched(servers, clusters)), /cluster-forbids: production does not let you read logs/);
  assert.match(refusedAs(await searched(servers, clusters, { target: { kind: "everything" } })), /all namespaces/);
  assert.deepEqual(kept.asked, []);
  const access = { verb: "get", group: "", resource: "pods", subresource: "log", namespace: "shop" };
  assert.deepEqual(reviews[0], ["production", { kind: "person", person: commandContext.person, role: null }, access]);
  assert.ok(!isRefusal(await searched(servers, clustersWith({ production: ["shop"] }))));
  assert.deepEqual(
    kept.asked.map(({ namespace }) => namespace),
    ["shop"],
  );
});

test("a server with the logs of several clusters is asked only for whom each of them lets read", async () => {
  const both = [serverOf(new FakeLogSearch(), "both", ["production", "staging"])];
  const unknown = [serverOf(new FakeLogSearch(), "unknown")];
  for (const servers of [both, unknown]) {
    const one = clustersWith({ production: ["shop"], staging: [] });
    assert.match(refusedAs(await searched(servers, one)), /staging does not let you read logs in namespace shop/);
    assert.ok(!isRefusal(await searched(servers, clustersWith({ production: ["shop"], staging: ["shop"] }))));
  }
  const places = await search.looksAt?.(
    {
      clusters: clustersWith({ production: [], staging: [] }),
      systems: { ...noSystems, logs: () => both },
    },
    { text: "", target: shop, since: undefined, level: undefined, system: undefined },
  );
  const of = (cluster: string) => ({ kind: "system", system: "loki", cluster, of: { ...shop, cluster } });
  assert.deepEqual(places, [of("production"), of("staging")]);
});

test("with a cluster label the right in that cluster is enough, and only its lines are asked for", async () => {
  const kept = new FakeLogSearch();
  const clusterScope = { ...emptyScope, clusters: ["production", "staging"], label: "site" };
  const servers = [{ ...serverOf(kept, "both"), clusterScope }];
  assert.match(
    refusedAs(await searched(servers, clustersWith({ production: [], staging: ["shop"] }))),
    /production does/,
  );
  assert.ok(!isRefusal(await searched(servers, clustersWith({ production: ["shop"], staging: [] }))));
  assert.deepEqual(kept.asked[0]?.cluster, { label: "site", values: ["production"] });
});

test("lines of another cluster's server are headed as that cluster's", async () => {
  const servers = [serverOf(new FakeLogSearch(), "west", ["staging"])];
  const answer = await searched(servers, clustersWith({ production: ["shop"], staging: ["shop"] }), { system: "west" });
  assert.match(isRefusal(answer) ? answer.message : answer.summary, /found in shop\/ of staging$/);
});

test("of several log systems the cluster's own is asked, or the named one", async () => {
  const clusters = clustersWith({ production: ["shop"], staging: ["shop"] });
  const [east, west, edge] = [new FakeLogSearch(), new FakeLogSearch(), new FakeLogSearch()];
  const servers = [serverOf(east, "east", ["production"]), serverOf(west, "west", ["staging"]), serverOf(edge, "edge")];
  await searched(servers, clusters);
  await searched(servers, clusters, { system: "edge" });
  await searched(servers, clusters, { system: "loki/edge" });
  assert.deepEqual([east.asked.length, west.asked.length, edge.asked.length], [1, 0, 2]);
  assert.match(refusedAs(await searched(servers, clusters, { system: "loki" })), /3 log systems could be meant/);
  assert.match(refusedAs(await searched([], clusters)), /no-such-system: No log system is configured/);
});

test("a workload is its pods, and not those of another whose name begins like it", async () => {
  const kept = new FakeLogSearch();
  const target: Target = { kind: "object", object: refTo("Deployment") };
  await searched([serverOf(kept, "one")], clustersWith({ production: ["shop"] }), { target });
  const pods = new RegExp(`^(${kept.asked[0]?.pods})$`);
  assert.ok(pods.test("checkout-6d5f9c7b8d-x2x4q"));
  assert.ok(!pods.test("checkout-api-6d5f9c7b8d-x2x4q"));
});

test("lines are shown also where they could not be counted, which is said", async () => {
  const kept = new FakeLogSearch(Array.from({ length: 1_200 }, (_, index) => line(`order ${index} failed`)));
  kept.lost = refuse("target-unreachable", "Loki cannot be asked: it answered 503.", "");
  const answer = plainTextOf(await searched([serverOf(kept, "one")], clustersWith({ production: ["shop"] })));
  assert.match(answer, /At least 10 lines[\s\S]*Loki cannot be asked: it answered 503[\s\S]*1000 {2}order <N> failed/);
});

test("a line is one line, and what is cut is said", () => {
  assert.equal(plainLine("ERROR\u0007 a\r\n\tat b"), "ERROR a at b");
  assert.match(plainLine("y".repeat(5_000)), /^y{300}… \(5000 characters\)$/);
});

test("Guarantee (input): A long line is truncated before redaction, and the cut never exposes part of a secret", () => {
  // Blanks and long secrets shrink, which brings the place of the cut into view.
  for (const filler of [" ", "eyJhbGciOiJ.eyJzdWIiOiJ"])
    for (const window of [4_696, 9_392, 75_136])
      for (const inside of [12, 20, 28]) {
        const before = `${filler.padEnd(window - inside - 1, filler.at(-1))} `;
        const line = `${before}postgres://ana:correct-horse-battery@db/shop ${"z".repeat(20_000)}`;
        assert.doesNotMatch(oneLine(line, 300), /ana:|correct/);
      }
  const seen: number[] = [];
  redactedStart("a=b ".repeat(1_000_000), 300, (text) => {
    seen.push(text.length);
    return text;
  });
  assert.deepEqual(seen, [4_696]);
});

test("lines that differ only in numbers, ids and times are one pattern", async () => {
  const texts = [
    "2026-01-05T10:00:00.123Z order 17 of 10.0.3.7 failed: 5f2c9c3e-1111-2222-3333-444455556666 deadbeef01",
    "2026-01-05T10:00:01Z order 4 of 10.0.3.8 failed: 5f2c9c3e-1111-2222-3333-444455556667 0xBEEF",
    "added feedback",
  ];
  assert.deepEqual(await findPatterns(texts, 5), [
    { text: "<TIME> order <N> of <IP> failed: <UUID> <HEX>", count: 2 },
    { text: "added feedback", count: 1 },
  ]);
});

test("a rise begins where lines first came three times as often, and not where they always did", () => {
  const quiet = [2, 1, 2, 3, 2, 1, 2, 2];
  assert.deepEqual(findRise([...quiet, 9, 0, 30, 12]), { minute: 8, before: 2, max: 30 });
  assert.deepEqual(findRise([...quiet, 40, 0, 0, 0, 0, 9]), { minute: 13, before: 2, max: 9 });
  for (const none of [quiet, quiet.map((count) => count + 50), [], [0, 0, 1], [50, 40, 1, 1, 1]])
    assert.equal(findRise(none), null);
});

test("a long search says first that the system has no line from the start of its period", async () => {
  const summaryOf = async (keptMs: number) => {
    const kept = new FakeLogSearch();
    const isKept = ({ untilMs }: LogSearchQuery) => untilMs > commandContext.requestedAt - keptMs;
    kept.lines = async (sought) => ({ found: isKept(sought) ? kept.all.slice(0, 1) : [], warnings: [] });
    const args = { text: "timeout", since: 5 * 86_400_000, level: undefined, target: shop, system: undefined };
    const systems = { ...noSystems, logs: () => [serverOf(kept, "one", ["production"])] };
    const facts = await search.observe(
      { clusters: clustersWith({ production: ["shop"] }), systems },
      args,
      commandContext,
    );
    return plainTextOf(isRefusal(facts) ? facts : search.answer(facts, args, commandContext));
  };
  assert.match(await summaryOf(86_400_000), /^This may not cover the 5d asked for: Loki one has no line .* first 12h/);
  assert.match(await summaryOf(9 * 86_400_000), /^1 line found/);
});
