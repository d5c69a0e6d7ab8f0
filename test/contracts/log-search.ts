// The contract tests of a log system, fake or real, that holds the sample shop's last hour.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import * as fc from "fast-check";
import { sampleCluster, sampleLines } from "../../demo/fakes/system/sample-logs.ts";
import { toSearchRange } from "../../src/commands/cluster/logs/search-logs.ts";
import type { LogSearch, LogSearchQuery, LogSearchResult } from "../../src/core/ports/log-search.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import type { AnySystem } from "../../src/integrations/system/define.ts";
import { podNamePattern } from "../../src/kubernetes/pod-names.ts";
import { kind } from "../dispatch/clusters.ts";
import { runs } from "../support/property-runs.ts";
import { apiFailures, openedOn, refused, replacing } from "./systems.ts";

export interface LogHarness {
  readonly logs: LogSearch;
  /** The end of the hour. */
  readonly untilMs: number;
}

const hourMs = 3_600_000;

export function given<Of>(answer: LogSearchResult<Of> | null | Refusal): Of {
  assert.ok(!isRefusal(answer), isRefusal(answer) ? answer.message : "");
  assert.ok(answer !== null);
  return answer.found;
}

const inShop = (untilMs: number, more: Partial<LogSearchQuery> = {}): LogSearchQuery => ({
  text: "",
  level: null,
  namespace: "shop",
  cluster: null,
  pods: null,
  fromMs: untilMs - hourMs,
  untilMs,
  ...more,
});

/** What would get out of a phrase, if anything could. */
const hostile = [
  ...[
    '") or *',
    '" or _msg:"',
    "*",
    "' or '",
    "\\",
    '\\"',
    "` | delete",
    "| top 5",
    'x"}) or ({namespace=~".+',
    "{{ . }}",
  ],
  ...[
    "duplicate key) or (customer",
    'customer"',
    "%22customer",
    "customer*",
    "(?i)customer",
    ".*",
    "\ud800",
    "\u0000",
    "a\nb",
  ],
  ...['"}]}},"size":5', "<script>", "namespace:data", "_msg:customer or customer", "[0m", "🦜 ключ"],
  "duplicate OR kubernetes.namespace:data",
  "kubernetes.namespace:(shop OR data)",
  '" or {namespace="data"} |= "',
  '") | union (* | filter "kubernetes.pod_namespace":data',
  "options(ignore_global_time_filter=true) *",
];

export function logSearchContract(name: string, open: (t: TestContext) => Promise<LogHarness>): void {
  test(`${name}: the newest lines come first, as many as are asked for, with their pod, namespace and time`, async (t) => {
    const { logs, untilMs } = await open(t);
    const lines = given(await logs.lines(inShop(untilMs), 7));
    const newest = sampleLines(untilMs)
      .filter(({ namespace }) => namespace === "shop")
      .toReversed();
    const what = ({ atMs, pod, text, namespace }: (typeof lines)[number]) => ({ atMs, pod, text, namespace });
    assert.deepEqual(lines.map(what), newest.slice(0, 7).map(what));
  });

  test(`${name}: words are found in any case, with the level, the pods and the time that are asked for`, async (t) => {
    const { logs, untilMs } = await open(t);
    const count = async (more: Partial<LogSearchQuery>) => given(await logs.lines(inShop(untilMs, more), 900)).length;
    const checkout = podNamePattern({ kind: kind("deployments", "apps", { kind: "Deployment" }), name: "checkout" });
    const twenty = untilMs - 20 * 60_000;
    assert.deepEqual(
      await Promise.all(
        [
          { text: "Card NETWORK timeout" },
          { text: "timeout card" },
          { level: "error" } as const,
          { level: "warn" } as const,
          { level: "error", pods: checkout } as const,
          { pods: "payments-5f7d8c6b9c-tz6vn" },
          { pods: podNamePattern({ kind: kind("deployments", "apps", { kind: "Deployment" }), name: "check" }) },
          { text: "panic", fromMs: twenty },
        ].map(count),
      ),
      [2, 0, 91, 137, 88, 62, 0, 40],
    );
  });

  test(`${name}: a text is found inside a word, and a level in the text of a line that has no level field`, async (t) => {
    const { logs, untilMs } = await open(t);
    const texts = async (more: Partial<LogSearchQuery>) =>
      given(await logs.lines(inShop(untilMs, more), 900)).map(({ text }) => text.slice(0, 12));
    const expected: readonly (readonly [Partial<LogSearchQuery>, readonly string[]])[] = [
      [{ text: "nullpointer" }, ["java.lang.Nu"]],
      [{ text: "redis" }, ['{"level":"wa']],
      [{ text: ".total(Cart" }, ["\tat com.acme"]],
      [{ text: "cart", level: "error" }, ["12:00:01.337"]],
      [{ text: "redis", level: "error" }, []],
      [{ text: "products", level: "warn" }, ["WARNING:inde"]],
      [{ namespace: "kube-system", level: "error" }, ["E0105 12:00:"]],
    ];
    for (const [more, found] of expected) assert.deepEqual(await texts(more), found, JSON.stringify(more));
  });

  test(`${name}: the minute before a search is not counted`, async (t) => {
    const { logs, untilMs } = await open(t);
    const range = toSearchRange({ fromMs: untilMs - 5 * 60_000, untilMs, now: untilMs, zone: null });
    const sought = inShop(untilMs, { text: "panic", ...range });
    const minutes = given(await logs.perMinute(sought));
    const written = sampleLines(untilMs).filter(({ atMs, text }) => atMs >= sought.fromMs && text.includes("panic"));
    assert.equal(
      minutes.reduce((sum, one) => sum + one, 0),
      written.length,
    );
    assert.equal(Math.max(...minutes), 2);
  });

  test(`${name}: lines are counted by the minute, also where there are none`, async (t) => {
    const { logs, untilMs } = await open(t);
    const minutes = given(await logs.perMinute(inShop(untilMs, { text: "panic" })));
    assert.equal(minutes.length, 60);
    assert.equal(
      minutes.reduce((sum, one) => sum + one, 0),
      44,
    );
    assert.deepEqual([minutes[10], minutes[36], minutes[45]], [0, 0, 2]);
  });

  test(`${name}: patterns are those of the lines that are sought, or none are claimed`, async (t) => {
    const { logs, untilMs } = await open(t);
    const found = await logs.patterns(inShop(untilMs, { level: "error" }), 2);
    if (found === null) return;
    assert.deepEqual(
      given(found)
        .map(({ count, text }) => [count, text.slice(0, 15)])
        .sort(),
      [
        [44, "panic: capabili"],
        [44, "payment gateway"],
      ],
    );
  });

  test(`Guarantee (input): The text of a log search is never interpreted as query syntax: ${name}`, async (t) => {
    const { logs, untilMs } = await open(t);
    const holds = async (text: string): Promise<void> => {
      const sought = inShop(untilMs, { text });
      for (const line of given(await logs.lines(sought, 900))) {
        assert.equal(line.namespace, "shop");
        const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
        assert.ok(
          words.every((word) => line.text.toLowerCase().includes(word)),
          `${text} finds ${line.text}`,
        );
      }
      given(await logs.perMinute(sought));
      assert.ok(!isRefusal(await logs.patterns(sought, 5)));
    };
    for (const text of hostile) await holds(text);
    const typed = fc.oneof(fc.string({ unit: "binary" }), fc.string(), fc.stringMatching(/^[a-z "'`|()\\{}:*=~<>]+$/));
    await fc.assert(fc.property(typed, holds), { numRuns: runs(60), seed: 7 });
  });

  test(`${name}: only lines with one of the cluster's values are found and counted`, async (t) => {
    const { logs, untilMs } = await open(t);
    const count = async (values: readonly string[]) => {
      const sought = inShop(untilMs, { text: "panic", cluster: { label: "cluster", values } });
      const answers = [
        await logs.lines(sought, 900),
        await logs.perMinute(sought),
        await logs.patterns(sought, 5),
      ] as const;
      assert.deepEqual(
        answers.flatMap((one) => (isRefusal(one) ? [one.message] : (one?.warnings ?? []))),
        [],
      );
      return [given(answers[0]).length, given(answers[1]).reduce((sum, one) => sum + one, 0)];
    };
    assert.deepEqual(await count(["production", sampleCluster]), [44, 44]);
    assert.deepEqual(await count(["prod", "prod.eu.1"]), [0, 0]);
    const lost = inShop(untilMs, { cluster: { label: "site", values: ["eu"] } });
    assert.match(refused(await logs.lines(lost, 5)), /no field “site”.*as clusterLabel/);
  });

  test(`${name}: an empty namespace is refused, and not taken for all logs`, async (t) => {
    const { logs, untilMs } = await open(t);
    for (const more of [{ namespace: "" }, { namespace: "shop|data" }, { pods: "" }]) {
      assert.match(refused(await logs.lines(inShop(untilMs, more), 5)), /is not the name of a/);
      assert.ok(isRefusal(await logs.perMinute(inShop(untilMs, more))));
    }
    assert.deepEqual(given(await logs.lines(inShop(untilMs, { namespace: "nowhere" }), 5)), []);
  });
}

/** The stand-in alone: what goes wrong there is said, with the server's name and without its token. */
export function logFailureContract(system: AnySystem): void {
  const untilMs = Date.UTC(2026, 0, 5);
  const staging = { cluster: { label: "cluster", values: ["staging"] } };
  const wrongServers = [
    ["another namespace", replacing(system, "call", ["shop", "data"]), {}],
    ["no namespace", replacing(system, "answer", ["shop", ""]), {}],
    ["another cluster", replacing(system, "call", ["staging", sampleCluster]), staging],
  ] as const;
  test(`Guarantee (input): A log search omits lines, counts and patterns that come from outside the requested scope or have an unknown origin: ${system.title}`, async (t) => {
    for (const [what, wrong, more] of wrongServers) {
      const { logs } = (await openedOn(t, wrong)).instance;
      assert.ok(logs !== null);
      const sought = inShop(untilMs, more);
      for (const answer of [
        await logs.lines(sought, 5),
        await logs.perMinute(sought),
        await logs.patterns(sought, 5),
      ]) {
        if (answer === null) continue;
        assert.ok(!isRefusal(answer), what);
        assert.deepEqual(
          answer.found.filter((one) => one !== 0),
          [],
          what,
        );
        assert.match(answer.warnings.join(), /Some lines were left out/, what);
      }
    }
  });
  const asks = [
    ["lines", (logs: LogSearch) => logs.lines(inShop(untilMs), 5)],
    ["counts", (logs: LogSearch) => logs.perMinute(inShop(untilMs))],
  ] as const;
  for (const [what, ask] of asks)
    for (const [name, trouble, says] of apiFailures)
      test(`${system.title}, ${what}: ${name} is a refusal that names the server and no secret`, async (t) => {
        const { api, instance } = await openedOn(t, system);
        const { logs } = instance;
        assert.ok(logs !== null);
        given(await ask(logs));
        for (const method of ["GET", "POST"]) api.failNext(method, trouble);
        const said = refused(await ask(logs));
        assert.match(said, says);
        assert.ok(said.includes(system.title), said);
      });
}
