// Tests how selectors, topics, annotations and the section `watches` are read, and which rules allow `watch`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadContext } from "../../../src/app/load-context.ts";
import { mayEverUse } from "../../../src/approvals/policy/may-ever.ts";
import { isConfigErrors, loadConfig } from "../../../src/config/load.ts";
import { renderConfigErrors } from "../../../src/config/problem.ts";
import { parseLabelSelector } from "../../../src/core/kube/label-selector.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { accountOfChannel } from "../../../src/features/watches/subscriptions/account.ts";
import { Annotations } from "../../../src/features/watches/subscriptions/annotations.ts";
import { declaredWatches } from "../../../src/features/watches/subscriptions/declared.ts";
import { checkLimits, maxFromCommands, maxInChannel } from "../../../src/features/watches/subscriptions/limits.ts";
import { selectorMatches } from "../../../src/kubernetes/selectors/matches.ts";
import { makePerson } from "../../approvals/make.ts";
import { configText } from "../../cli/config.ts";

const accounts = "accounts: [{ name: watches, title: Watches, user: watches }]\n";
const load = (parts: object) =>
  loadConfig(configText({ dataDirectory: "/d", checkpoints: "/c", ...parts }), "c.yaml", loadContext);

test("Guarantee (watches): Only a rule that names the verb allows watch", () => {
  const allows = (when: string) => {
    const { policy } = load({ rules: `  - { name: one, when: { ${when} }, allow: true }` });
    return mayEverUse(policy, "watch", "own", makePerson("ana", ["engineers"]));
  };
  for (const when of ["groups: engineers", "actions: own", 'verbs: "*"', 'verbs: "w*"', "verbs: watches"])
    assert.equal(allows(when), false, when);
  for (const when of ["verbs: watch", "verbs: [status, watch]", 'verbs: "watch*"']) assert.ok(allows(when), when);
});

test("the section needs approval, and each mistake in it is named", () => {
  assert.deepEqual(load({ more: `${accounts}watches: { account: watches }` }).policySource.watches, {
    account: "watches",
  });
  const inShop = (watch: string) => `{ account: watches, channels: [{ channel: "#shop", watch: [${watch}] }] }`;
  for (const [section, says] of [
    ["{ account: watchs }", /no account “watchs”; did you mean “watches”/],
    ['{ channels: [{ channel: "#shop" }] }', /needs an `account`/],
    ['{ account: watches, channels: [{ channel: "#a" }, { channel: "#a" }] }', /listed twice/],
    [inShop("{ clusters: prod }"), /no cluster “prod”/],
    [inShop("{ workload: deployment/checkout }"), /needs its `namespace`/],
    [inShop("{ namespace: shop, workload: checkout }"), /is not KIND\/NAME/],
    [inShop('{ selector: "a=b,,c" }'), /is not a label selector/],
    [inShop("{ topics: [gossip] }"), /gossip/],
  ]) {
    const config = load({ more: `${accounts}watches: ${section}` });
    assert.match(isConfigErrors(config) ? renderConfigErrors(config) : "it loads", says);
  }
});

test("a typed selector matches as the API server's does", () => {
  const labels = { team: "shop", tier: "web", "acme.io/empty": "" };
  for (const text of [
    "team=shop",
    "team==shop, tier",
    "tier in (api, web),!gone",
    "x!=y",
    "x notin (y)",
    "acme.io/empty=",
  ])
    assert.ok(selectorMatches(parseLabelSelector(text), labels), text);
  for (const text of ["team=data", "team=shop,team=zoo", "!team", "tier notin (web)", "team!=shop", "gone"])
    assert.ok(!isRefusal(parseLabelSelector(text)) && !selectorMatches(parseLabelSelector(text), labels), text);
  for (const text of ["", " ", "a>1", "a=b,"]) assert.ok(isRefusal(parseLabelSelector(text)), text);
});

test("an annotation may name its channels in any usual spelling", () => {
  const config = { account: "watches", channels: ["#shop", "#data"].map((channel) => ({ channel, watch: [] })) };
  const channelIds = new Map([
    ["#shop", "C0SHOP001"],
    ["#data", "C0DATA001"],
  ]);
  const read = (channels: string, topics = "") => {
    const annotated = [{ scope: { cluster: "production", namespace: "shop" }, channels, topics }];
    const { watches } = declaredWatches({ config, clusters: ["production"], channelIds, annotated });
    return watches.map((one) => one.suspended ?? `${one.channelId} ${one.topics.length}`);
  };
  for (const text of ["#shop", "shop", " #Shop\n", "SHOP,#shop", "C0SHOP001"])
    assert.deepEqual(read(text), ["C0SHOP001 5"], text);
  for (const text of ["#shop,#data", "shop data", "shop; data", '["#shop", "#data"]'])
    assert.deepEqual(read(text, "Problems, outside changes"), ["C0SHOP001 2", "C0DATA001 2"], text);
  assert.match(read("C0GENERAL").join(), /is not among/);
  assert.match(read("shop", "gossip").join(), /watch-topics has “gossip”/);
});

test("a channel that was renamed keeps its own account", async () => {
  const watches = { account: "wide", channels: [{ channel: "#vendors", account: "narrow" }] };
  const deps = (id: unknown) => ({ inForce: () => ({ watches }), channelId: async () => id });
  assert.equal(await accountOfChannel(deps("C1"), "C1"), "narrow");
  assert.equal(await accountOfChannel(deps("C1"), "C2", "narrow"), "wide");
  assert.equal(
    await accountOfChannel(deps(refuse("bad-argument", "There is none.", "Create it.")), "C1", "narrow"),
    "narrow",
  );
});

test("the limits refuse one more watch, and no change of one", () => {
  const many = (count: number, channelOf: (index: number) => string) =>
    Array.from({ length: count }, (_, index) => ({ id: `w-${index}`, source: "command", channelId: channelOf(index) }));
  for (const stored of [many(maxInChannel, () => "C0"), many(maxFromCommands, (index) => `C${index}`)]) {
    assert.equal(checkLimits(stored, [{ id: "new", channelId: "C0" }])?.code, "too-many-watches");
    assert.equal(checkLimits(stored, [stored[0]]), null);
    assert.equal(checkLimits(stored.slice(1), [{ id: "new", channelId: "C0" }]), null);
  }
});

test("a list that ends after the annotations were read does not make them look removed", () => {
  const listeners = new Map();
  const subscribe = async (resource: string, listener: unknown) => listeners.set(resource, listener);
  const clusters = { all: () => [{ name: "production" }], get: () => ({ subscribe }) };
  const annotations = new Annotations({ clusters }, new AbortController().signal, () => {});
  const early = annotations.snapshot();
  const metadata = { name: "shop", annotations: { "countersign.dev/watch": "shop" } };
  for (const event of [{ type: "put", object: { metadata } }, { type: "listed" }]) listeners.get("namespaces")(event);
  const scope = { cluster: "production", namespace: "shop" };
  const seen = [early, annotations.snapshot()].map(({ annotated, knows }) => [annotated.length, knows(scope)]);
  assert.deepEqual(seen, [
    [0, false],
    [1, true],
  ]);
});
