// Tests what is offered where the grammar is unsure, and that only a clear order gets a change.
import "../support/property-seed.ts";
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../src/commands/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { matchEntry } from "../../src/language/guessing/candidates/named.ts";
import { readPhrase } from "../../src/language/guessing/phrases/understand.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { hasValidArgs } from "../../src/language/parse/positional-args.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";
import { known } from "./known.ts";
import { outcomeOf, suggestedChanges } from "./table.ts";

const podCommands = ["flush-cache", "rebuild-index"].map((name) => ({
  name,
  description: "Works on one key",
  workloads: "production:shop/cart",
  command: ["cartctl", name, "{key}"],
  parameters: { key: { type: "string" } },
}));
const rules = [
  { name: "flush", when: { verbs: "exec", args: { name: "flush-cache" } }, approvals: { count: 1, from: "platform" } },
  { name: "no-rebuild", when: { verbs: "exec", args: { name: "rebuild-index" } }, deny: "It takes hours." },
  { name: "no-traces", when: { verbs: "traces" }, deny: "They are private." },
];
const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  podCommands,
  clusters: config.clusters.map((cluster) => ({ ...cluster, podCommands: { free: false } })),
  limits: { ...config.limits, commandsPerMinute: 1_000 },
  policy: { ...config.policy, rules: [...rules, ...config.policy.rules] },
}));
const offered = async (phrase: string): Promise<string> => (await outcomeOf(testEnv, phrase)).commands.join("; ");

test("the answer says so when names could not be read", async () => {
  const held = Promise.withResolvers<void>();
  testEnv.cluster.failNext({ path: /cronjobs/ }, { heldUntil: held.promise, times: 100 });
  const { text } = await outcomeOf(testEnv, "leave ledger alone").finally(held.resolve);
  assert.match(text, /Not all names could be read/);
  assert.doesNotMatch((await outcomeOf(testEnv, "leave ledger alone")).text, /Not all names/);
});

test("a phrase that fits no sample gets the reads that share its words", async () => {
  assert.match(await offered("what variables does cart have"), /describe \S*cart/);
  assert.match(await offered("which rules apply"), /policy/);
});

test("a named command is offered with its value, and only for its own workload", async () => {
  assert.match(await offered("clear key abc from the cart cache"), /^exec \S+cart flush-cache key=abc$/);
  for (const rest of ["of search", "in staging", "tomorrow", "before the sale", "of redis"])
    assert.doesNotMatch(await offered(`flush the cache ${rest}`), /flush-cache/, rest);
});

test("no candidate is one that the person may not use", async () => {
  assert.doesNotMatch(await offered("rebuild the cart index"), /rebuild-index/);
  assert.doesNotMatch(await offered("run date in the cart pod"), /^exec/);
  assert.doesNotMatch(await offered("which endpoints does cart have"), /traces/);
});

test("a named query that reads answers a question, and one that writes needs an order", () => {
  const commandFor = (name: string, text: string): string | undefined =>
    matchEntry(readPhrase(text, known), {
      verb: "sql",
      entry: { name, description: "", parameters: [{ name: "id", type: "integer" }] },
      place: { name: "shop", typed: "shop" },
      isOnlyPlace: true,
      isRead: name === "find-order",
    })?.command;
  assert.equal(commandFor("find-order", "is order #1041 paid?"), "sql shop find-order id=1041");
  assert.equal(commandFor("find-order", "delete order 1041"), undefined);
  assert.equal(commandFor("refund-order", "please refund order 7"), "sql shop refund-order id=7");
  for (const text of ["refund order 7?", "never refund order 7", "refund order 7 and 8", "refund half of order 7"])
    assert.equal(commandFor("refund-order", text), undefined, text);
});

test("a correction repeats the last command, and the audit log says who ran something", async () => {
  await offered("history cart");
  assert.match(await offered("sorry, I meant search"), /^history \S*search/);
  assert.match(await offered("who ran commands in pods this week"), /^audit exec/);
  assert.equal(await offered("delete the stuck cart pods"), "restart cart");
});

test("a change without a target is not offered", async () => {
  assert.equal(await offered("scale the thing up a bit"), "help scale");
  assert.equal(await offered("what happens if I drain a node"), "help drain");
});

const frames = [
  ["don't {}", "please do not {}", "never {}", "no need to {}", "{} is not needed", "{}, no wait"],
  ["{}?", "{} ?", "should we {}?", "why did you {}", "did anybody {}", "is it safe to {}?", "{} or not?"],
];

/** An exact command keeps its meaning, and is no offer. */
function isExact(text: string): boolean {
  const parsed = parse(text, verbs);
  return !isRefusal(parsed) && hasValidArgs(parsed.action, parsed.typed);
}

test("Guarantee (phrases): no change is offered or suggested for a negation, a question or leftover words", async () => {
  const orders = [...verbs.values()]
    .filter(({ kind }) => kind !== "read")
    .map(({ name, examples }) => [name, (examples[0] ?? name).replace(/ (?:because|--) .*/s, "")]);
  const oddWords = fc.shuffledSubarray(["purple", "ledger", "goose", "marble", "violin"], { minLength: 4 });
  const draw = fc.tuple(oddWords, ...frames.map((ofKind) => fc.constantFrom(...ofKind)));
  const all = [...orders, ["flush", "flush the cart cache"], ["bounce", "bounce cart"]];
  const phrases = (await fc.sample(draw, { numRuns: all.length })).flatMap(([words, ...drawn], index) => {
    const [verb, order] = all[index];
    const ofVerb = [`${verb} the ${words.join(" ")}`, ...drawn.map((frame) => frame.replace("{}", order))];
    const inexact = ofVerb.filter((text) => !isExact(text));
    return process.env.PROPERTY_RUNS === "full" ? inexact : (inexact[index % inexact.length] ?? []);
  });
  const wrong: string[] = [];
  for (const phrase of [...phrases, "restart cart?", "exec the old cart thing", "drain node-1 was a joke"])
    wrong.push(...suggestedChanges(await outcomeOf(testEnv, phrase)).map((change) => `${phrase} → ${change}`));
  assert.deepEqual(wrong, []);
});

test("two revisions are compared", async () => {
  assert.match(await offered("compare checkout 40 with 41"), /^history \S*checkout/);
});
