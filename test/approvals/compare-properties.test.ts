// Reads the sentences about random policy changes as a person would, and holds them to the policy engine.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { expandQuestion } from "../../src/approvals/policy/implied.ts";
import { matchRule } from "../../src/approvals/policy/match-rule.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { requirementCovers } from "../../src/approvals/policy/steps.ts";
import { formatInitialNeed } from "../../src/approvals/quorum/format-need.ts";
import { buildSimulatedQuestion } from "../../src/cli/policy-question.ts";
import type { Config } from "../../src/core/config/config.ts";
import { plainText } from "../../src/core/messages/plain-text.ts";
import type { Decision } from "../../src/core/policy/policy.ts";
import { matchesAnyWildcard } from "../../src/core/text/glob.ts";
import { fewRuns } from "../support/property-runs.ts";
import { load, readChange } from "./policy-change.ts";

const one = fc.constantFrom;
const condition = one<readonly object[]>(
  ...["dev", "ops", "all"].map((groups) => ({ groups })),
  ...["shop", "pay*", "payments", "pay-eu*", "*-eu"].map((namespaces) => ({ namespaces })),
  ...["secret", "deployment.apps", "job.batch", "pod"].map((kinds) => ({ kinds })),
  ...["db", "*"].map((tier) => ({ labels: { tier } })),
  ...['typed != "restart"', 'place.environment == "live"', '"ops" in who.groups'].map((text) => ({ if: text })),
  { environments: "live" },
  { clusters: "b" },
  { names: "web*" },
  { withoutLabels: "tier" },
  { subjects: "U0CCC" },
  { risks: "data-loss" },
);
const rule = fc.record({
  verbs: one(
    ["delete", "drain", "run"],
    ["delete", "halt"],
    ["re*", "set env"],
    ["apply", "sync"],
    ["get", "logs"],
    ["*"],
  ),
  conditions: fc.array(condition, { maxLength: 2 }),
  effect: one<readonly object[]>(
    { allow: true },
    { allow: true, limits: { replicas: 5 } },
    { deny: "No." },
    ...[1, 2].flatMap((count) => ["ops", "all"].map((from) => ({ approvals: { count, from } }))),
  ),
  replaces: one(false, false, true),
});
const settings = { environment: one("live", "test"), member: one("dev", "ops"), nested: one(["dev"], ["dev", "ops"]) };
const file = fc.record({ ...settings, rules: fc.array(rule, { minLength: 2, maxLength: 5 }) });
type ValueOf<T> = T extends fc.Arbitrary<infer V> ? V : never;

function toConfig({ environment, member, nested, rules }: ValueOf<typeof file>): Config {
  const group = (name: string, id: string) => ({ name, members: member === name ? [id, "U0BBB"] : [id] });
  const written = rules.map(({ verbs, conditions, effect, replaces }, index) => ({
    name: `r${index}`,
    when: Object.assign({ verbs }, ...conditions),
    ...effect,
    ...(replaces && index > 0 && { replaces: `r${index - 1}` }),
  }));
  return load(
    JSON.stringify({
      clusters: [
        { name: "a", environment: "live", context: "a" },
        { name: "b", environment, context: "b" },
      ],
      channels: { approvals: "#approvals", audit: "#audit" },
      audit: { checkpoints: "/mnt/checkpoints" },
      groups: [group("dev", "U0AAA"), group("ops", "U0DDD"), { name: "all", groups: nested }],
      policy: { rules: written },
    }),
  );
}

const workloads = ["deployment.apps", "statefulset.apps", "rollout.argoproj.io"];
const request = fc.record({
  who: one("dev", "ops", "people in no group", "@U0BBB", "@U0CCC"),
  command: one(
    ...["delete", "apply", "get"].flatMap((verb) => [...workloads, "secret"].map((kind) => ({ verb, kind }))),
    ...["restart", "set env", "sync"].flatMap((verb) => workloads.map((kind) => ({ verb, kind }))),
    { verb: "logs", kind: "pod" },
    { verb: "drain", kind: "node" },
    { verb: "run", kind: "cronjob.batch" },
    { verb: "halt", kind: "" },
  ),
  cluster: one("a", "b"),
  namespace: one("shop", "payments", "pay-eu", "payroll", "tools"),
  name: one("web-1", "cart"),
  tier: one(undefined, "db", "edge"),
  risks: one([] as const, ["data-loss"] as const),
  replicas: one(3, 3, 9),
});
type Request = ValueOf<typeof request>;

function decide(
  config: Config,
  { who, command: { verb, kind }, cluster, namespace, name, tier, risks, replicas }: Request,
) {
  const environment = config.clusters.find((entry) => entry.name === cluster)?.environment ?? "";
  const place = { cluster, environment, namespace: kind === "node" ? null : namespace, kind, name };
  const places = [
    {
      ...place,
      labels: tier ? { tier } : {},
      ...(verb === "apply" && { replicas: { before: replicas, after: replicas } }),
    },
  ];
  const person = who.startsWith("@") ? { userId: who.slice(1) } : { groups: who.includes(" ") ? [] : [who] };
  const question = buildSimulatedQuestion(config, {
    verb,
    who: person,
    places,
    args: {},
    risks,
    dryRun: false,
    now: 0,
  });
  const { policy } = config;
  const parts = expandQuestion(policy, question);
  const applying = policy.rules.filter((entry) => parts.some((part) => matchRule(entry, policy, part).places.size > 0));
  return { decision: decidePolicy(policy, question), rules: applying.map((entry) => entry.name) };
}

const sentence =
  /^(.+?): (.+?)(?: in ([ab](?:, b)?))?(?: \((.+?)\))?, ((?:refused|no |\d|at most|\().*?) → (.+?)(?:, unless rule (.+) applies)?$/;

/** What the sentence says about the request; nothing if it is about others. */
function read(line: string, asked: Request, name: string) {
  const [, who = "", verbs = "", clusters, filters, was = "", is = "", unless = ""] = sentence.exec(line) ?? [];
  const values: Record<string, string | undefined> = {
    namespace: asked.namespace,
    kind: asked.command.kind,
    name: asked.name,
    "label tier": asked.tier,
  };
  const passes = (filter: string) => {
    const [, not, field = "", only = ""] =
      /^(except )?(namespace|kind|name|label tier)[ =](.+)$/.exec(filter) ?? assert.fail(line);
    const matches = (list = "") => values[field] !== undefined && matchesAnyWildcard(list.split(", "), values[field]);
    return not ? !matches(only) : matches(only);
  };
  const has = (list: string, word: string) => list.split(", ").includes(word);
  const isAbout =
    (who === "everybody" || has(who, name)) &&
    has(verbs, asked.command.verb) &&
    has(clusters ?? asked.cluster, asked.cluster);
  return isAbout && (filters?.split("; ") ?? []).every(passes) ? [{ line, was, is, unless: unless.split(" or ") }] : [];
}

function format(decision: Decision): string {
  if (decision.kind === "approvals") return formatInitialNeed(decision.requirement.need);
  return decision.kind === "deny" ? "refused" : "no approval";
}

function isEasier(before: Decision, after: Decision): boolean {
  if (after.kind === "deny" || before.kind === "allow") return false;
  return before.kind === "deny" || after.kind === "allow" || !requirementCovers(after.requirement, before.requirement);
}

test("Guarantee (policy): Each stated effect of a policy change is real, and a compared request that gets easier is stated or called unknown", async () => {
  const edit = fc.record({
    more: fc.record(settings, { requiredKeys: [] }),
    at: fc.nat(2),
    removed: fc.nat(1),
    added: fc.array(rule, { maxLength: 1 }),
  });
  const seen = { stated: 0, easier: 0, unknown: 0 };
  const requests = await fc.sample(request, { numRuns: 200 });
  const property = fc.property(file, edit, async (old, { more, at, removed, added }) => {
    const offered = { ...old, ...more, rules: old.rules.toSpliced(at, removed, ...added) };
    const configs = [toConfig(old), toConfig(offered)] as const;
    const { effects, text } = await readChange(...configs);
    fc.pre(!/not listed|too large/.test(text));
    const [lenient, harder] = [[...effects.easier, ...effects.other].map(plainText), effects.harder.map(plainText)];
    const unknown: readonly string[] =
      effects.unknown
        .map(plainText)
        .join()
        .match(/\b(r\d|sync|drain)\b/g) ?? [];
    // A person whom neither the change nor a rule names is spoken of by their group.
    const groupOf: Record<string, string | false> = {
      "@U0BBB": old.member === offered.member && old.member,
      "@U0CCC": !JSON.stringify([old, offered]).includes("U0CCC") && "people in no group",
    };
    for (const asked of requests) {
      const [before, after] = [decide(configs[0], asked), decide(configs[1], asked)];
      const applies = (name: string) => [...before.rules, ...after.rules].includes(name);
      const about = (lines: readonly string[]) =>
        lines
          .flatMap((line) => read(line, asked, groupOf[asked.who] || asked.who))
          .filter(({ unless }) => !unless.some(applies));
      const real = [format(before.decision), format(after.decision)];
      const context = `${JSON.stringify(asked)}: ${real.join(" → ")}\n${text}`;
      const isOverLimit = [before, after].some(
        ({ decision }) => decision.kind === "deny" && decision.code === "over-limit",
      );
      for (const { line, was, is } of isOverLimit ? [] : about([...lenient, ...harder])) {
        seen.stated += 1;
        const said = [was, is].map((side) => side.replace(" (at most 5 replicas)", ""));
        assert.deepEqual(real, said.includes("no such demand") ? [real[0], real[0]] : said, `${line}\n${context}`);
      }
      if (!isEasier(before.decision, after.decision)) continue;
      const isStated = about(lenient).length > 0;
      seen[isStated ? "easier" : "unknown"] += 1;
      assert.ok(isStated || unknown.some(applies) || unknown.includes(asked.command.verb), context);
      assert.deepEqual(about(harder), [], context);
    }
  });
  await fc.assert(property, { numRuns: fewRuns(150) });
  assert.ok(seen.stated > seen.easier && seen.easier > 20, JSON.stringify(seen));
});
