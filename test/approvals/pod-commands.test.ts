// Tests which rules permit a command in a pod, and that all others still restrict it.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { allowingRules, mayEverUse, mayNeedApprovals } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { requirementCovers } from "../../src/approvals/policy/steps.ts";
import { checkPodCommands } from "../../src/cli/doctor/pod-commands.ts";
import { areSameParts } from "../../src/config/approved-sections.ts";
import { isConfigErrors } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Question, Rule } from "../../src/core/policy/policy.ts";
import { readSection } from "../docs/headings.ts";
import { runs } from "../support/property-runs.ts";
import { checkout, configText, execQuestion, load, tryLoad } from "./exec-policy.ts";
import { makePerson, makeRequirement, makeRule, votes } from "./make.ts";
import { outcome, twoApprovals } from "./yaml-policy.ts";

const allow = (when: string, more = "") => `{ name: mine, when: { ${when} }, allow: true, ${more} }`;
const deny = (when: string) => `{ name: denial, when: { ${when} }, deny: Not here. }`;
const named = "{ name: named, when: { verbs: exec }, allow: true }";
const free = "{ name: free, when: { verbs: exec, risks: free-command }, allow: true }";
const [flush, written] = [execQuestion({ name: "flush" }), execQuestion({})];
const decide = (rules: readonly string[], question: Question, options = {}) =>
  outcome(decidePolicy(load(configText(rules, options)).policy, question));

test("Guarantee (policy): Only a rule that spells out exec permits a command in a pod, and a free one needs its risk too", () => {
  const cases: readonly (readonly [rules: readonly string[], named: string, free: string])[] = [
    [[allow("actions: change")], "no-rule", "no-rule"],
    [[allow('verbs: ["*", "ex*", "exec*"]')], "no-rule", "no-rule"],
    [[allow(`if: 'verb == "exec"'`)], "no-rule", "no-rule"],
    [[allow("risks: free-command")], "no-rule", "no-rule"],
    [[twoApprovals], "no-rule", "no-rule"],
    [[named], "allowed", "no-rule"],
    [[free], "no-rule", "allowed"],
    [[allow("verbs: exec, newRisks: free-command")], "no-rule", "allowed"],
    [[allow("verbs: exec, args: { name: flush }")], "allowed", "no-rule"],
    [[allow("verbs: exec, args: { name: other }")], "no-rule", "no-rule"],
    [[allow('verbs: exec, args: { name: "*" }')], "allowed", "no-rule"],
    [[allow(`verbs: exec, if: '!has(args.name) || args.name != "wipe"'`)], "allowed", "no-rule"],
    [[allow("verbs: exec, names: checkout, kinds: deployment.apps")], "allowed", "no-rule"],
    [[allow("verbs: exec, kinds: pod")], "no-rule", "no-rule"],
  ];
  for (const [rules, ...expected] of cases)
    assert.deepEqual([decide(rules, flush), decide(rules, written)], expected, rules.join());
  const below = (kind: string) => ({ ...checkout, kind, name: "checkout-29" });
  for (const places of [
    [{ ...checkout, kind: "cronjob.batch" }, below("job.batch"), below("pod")],
    [{ ...checkout, kind: "job.batch" }, below("pod")],
  ])
    assert.equal(decide([allow("verbs: exec, names: checkout")], { ...flush, places }), "allowed");
  // A question that has only one of the two signs of a free command is still not taken for a named one.
  assert.equal(decide([named], { ...written, risks: [] }), "no-rule");
  assert.equal(decide([named], { ...flush, risks: ["free-command"] }), "no-rule");
});

test("what restricts still holds, unless a rule that permits the command replaces it", () => {
  const cases: readonly (readonly [rules: readonly string[], named: string, free: string])[] = [
    [[twoApprovals], "2 of platform", "2 of platform"],
    [[twoApprovals, allow("groups: platform", "replaces: production")], "2 of platform", "2 of platform"],
    [[twoApprovals, allow("verbs: exec, names: checkout", "replaces: production")], "allowed", "2 of platform"],
    [[deny("namespaces: shop"), allow('verbs: "*", groups: platform', "replaces: denial")], "denial", "denial"],
    [[deny("kinds: pod")], "denial", "denial"],
    [[deny("names: checkout")], "denial", "denial"],
    [[deny("verbs: exec, args: { name: wipe }")], "allowed", "denial"],
    [[deny(`verbs: exec, if: 'args.name == "wipe"'`)], "allowed", "denial"],
    [[deny("args: { name: wipe }")], "allowed", "allowed"],
    [[allow("actions: change", "limits: { objects: 1 }")], "mine", "mine"],
    [[allow("actions: change", "limits: { objects: 2 }")], "allowed", "allowed"],
    [[deny("verbs: [apply, run, delete, set image]")], "allowed", "allowed"],
    [[deny("verbs: logs")], "allowed", "denial"],
    [[deny("actions: read, namespaces: shop")], "allowed", "denial"],
    [[deny("kinds: secret")], "allowed", "denial"],
    [[deny("verbs: get, args: { kind: secrets }")], "allowed", "denial"],
    [[deny("kinds: secret, actions: change")], "allowed", "allowed"],
    [[deny("names: root-key")], "allowed", "allowed"],
    [[deny('labels: { pci: "true" }')], "allowed", "allowed"],
    [[deny("verbs: logs"), allow("verbs: logs, groups: platform", "replaces: denial")], "allowed", "allowed"],
    [[deny("verbs: logs"), allow("verbs: exec, groups: leads", "replaces: denial")], "allowed", "denial"],
    [
      [deny("kinds: secret"), allow("verbs: exec, risks: free-command, names: checkout", "replaces: denial")],
      "allowed",
      "allowed",
    ],
  ];
  for (const [rules, ...expected] of cases) {
    const all = [...rules, named, free];
    assert.deepEqual([decide(all, flush), decide(all, written)], expected, rules.join());
  }
  const pod = { ...checkout, kind: "pod", name: "checkout-1", labels: { pci: "true" } };
  const onPod = execQuestion({ name: "flush" }, { places: [checkout, pod] });
  assert.equal(decide([named, deny('labels: { pci: "true" }')], onPod), "denial");
  const freeze = (when: string) => ({
    more: `  freezes: [{ name: cold, when: { ${when} }, between: { from: "2026-11-01T00:00:00Z", until: "2026-12-01T00:00:00Z" }, reason: Sale. }]`,
  });
  assert.equal(decide([named], flush, freeze("namespaces: shop")), "cold");
  assert.equal(decide([free], written, freeze("verbs: exec, args: { name: migrate }")), "cold");
  assert.equal(decide([named], flush, freeze("verbs: exec, args: { name: migrate }")), "allowed");
});

test("rules tell --job and --image apart, and a Job must also pass as run and apply", () => {
  const options = { key: "podCommands: { free: true, images: busybox }" };
  const all = [written, execQuestion({ job: "" }), execQuestion({ image: "busybox" })];
  const outcomes = (...rules: string[]) => all.map((question) => decide([free, ...rules], question, options));
  const changes = allow("actions: change");
  assert.deepEqual(outcomes(), ["allowed", "no-rule", "allowed"]);
  assert.deepEqual(outcomes(changes, deny('verbs: exec, args: { job: "true" }')), ["allowed", "denial", "allowed"]);
  assert.deepEqual(outcomes(changes, deny('verbs: exec, args: { image: "*" }')), ["allowed", "allowed", "denial"]);
  assert.deepEqual(outcomes(changes, deny("verbs: apply")), ["allowed", "denial", "denial"]);
});

test("an incident relaxes it only by a rule that names it", () => {
  const scope = { cluster: "production", namespace: "shop" };
  const setBy = { kind: "alert", name: "Down", isTrusted: true };
  const here = { id: "inc-1", state: "open", severity: "P0", verb: "exec", scope, setBy };
  const incidents = { open: [here], here } as unknown as Question["incidents"] & {};
  const decideIn = (when: string, question: Question) => {
    const p0 = `{ name: p0, when: { incident: open, severity: P0, ${when} }, approvals: { count: 1, from: leads }, replaces: production }`;
    const decision = decidePolicy(load(configText([twoApprovals, named, free, p0])).policy, { ...question, incidents });
    return [outcome(decision), decision.kind === "approvals" && decision.powers?.isUsed === true];
  };
  assert.deepEqual(decideIn("actions: change", flush), ["2 of platform", false]);
  assert.deepEqual(decideIn("verbs: [rollback, exec]", flush), ["1 of leads", true]);
  assert.deepEqual(decideIn("verbs: [rollback, exec]", written), ["2 of platform", false]);
  assert.deepEqual(decideIn("verbs: exec, risks: free-command", written), ["1 of leads", true]);
});

const breakGlass = (keys: string) =>
  `breakglass: { groups: platform, notifyChannels: "#c", review: { group: leads, count: 1 }, ${keys} }`;

test("break-glass must list exec, and takes a free command only with freeCommands", () => {
  const outcomes = (keys: string) =>
    [flush, written].map((question) =>
      decide(
        [allow("verbs: breakglass"), named, free],
        { ...question, verb: "breakglass", verbKind: "own", waiting: "exec" },
        { more: breakGlass(keys) },
      ),
    );
  assert.deepEqual(outcomes(""), ["breakglass", "breakglass"]);
  assert.deepEqual(outcomes('when: { verbs: "*" }'), ["breakglass", "breakglass"]);
  assert.deepEqual(outcomes('when: { verbs: ["*", exec], names: checkout }'), ["allowed", "breakglass"]);
  assert.deepEqual(outcomes("when: { verbs: exec }, freeCommands: true"), ["allowed", "allowed"]);
  assert.deepEqual(outcomes("when: { verbs: exec, names: cart }, freeCommands: true"), ["breakglass", "breakglass"]);
});

test("Guarantee (policy): Agents, runbooks and schedules never run a free command, whatever the rules say", () => {
  const loaded = load(configText([named, free, allow("verbs: [schedule, run runbook]")])).policy;
  const policy = { ...loaded, agents: { atLeast: makeRequirement(votes(1, "leads")) } };
  const ways: readonly ((question: Question) => Question)[] = [
    (question) => ({ ...question, who: { ...question.who, agent: "claude-code" } }),
    (question) => ({ ...question, args: { ...question.args, runbook: "repair" } }),
    ({ verb, verbKind, args, places, risks, ...rest }) => ({
      ...rest,
      verb: "run runbook",
      verbKind,
      args: {},
      places,
      risks: [],
      steps: [{ step: "one", verb, verbKind, args, places, risks }],
    }),
  ];
  for (const by of ways) {
    assert.notEqual(decidePolicy(policy, by(flush)).kind, "deny");
    const denial = decidePolicy(policy, by(written));
    assert.match(denial.kind === "deny" ? denial.reason : "", /only with a name from the configuration/);
  }
});

test("a closed cluster refuses whatever the rules say, names its key, and is offered to nobody", () => {
  const reason = (key: string, question: Question) => {
    const decision = decidePolicy(load(configText([named, free], { key })).policy, question);
    return decision.kind === "deny" ? decision.reason : "";
  };
  assert.match(reason("", flush), /off on production.*`countersign init --add exec`/);
  assert.match(reason("", { ...flush, places: [] }), /off on every cluster.*`countersign init --add exec`/);
  assert.match(reason("podCommands: {}", written), /`clusters\[\]\.podCommands\.free`/);
  assert.match(reason("podCommands: { images: a }", execQuestion({ name: "x", image: "b" })), /images` \(now: a\)/);
  assert.equal(reason("podCommands: {}", flush), "");

  const offers = (rules: readonly string[], key: string) => {
    const { policy, clusters } = load(configText(rules, { key }));
    const asked = [policy, "exec", "change", makePerson("ana")] as const;
    const rulesThere = clusters.flatMap((cluster) => allowingRules(policy, { name: "exec", kind: "change" }, cluster));
    return [mayEverUse(...asked), mayNeedApprovals(...asked), rulesThere.length];
  };
  assert.deepEqual(offers([twoApprovals, named], ""), [false, false, 0]);
  assert.deepEqual(offers([twoApprovals], "podCommands: {}"), [false, false, 0]);
  assert.deepEqual(offers([twoApprovals, named], "podCommands: {}"), [true, false, 1]);
});

test("each step of opening a cluster needs approval, also an empty podCommands", () => {
  const keys = ["", "podCommands: {}", "podCommands: { free: true }", "podCommands: { images: a }"];
  const configs = keys.map((key) => load(configText([named], { key })));
  assert.equal(new Set(configs.map(({ policy }) => policy.digest)).size, keys.length);
  for (const one of configs)
    for (const other of configs) assert.equal(areSameParts(one.policySource, other.policySource), one === other);
});

test("loading refuses rules on a command's text, and what would have no effect", () => {
  const problems = (rules: readonly string[], options = {}) => {
    const config = tryLoad(configText(rules, options));
    return isConfigErrors(config) ? renderConfigErrors(config) : `warns: ${config.warnings?.join() ?? ""}`;
  };
  for (const when of [
    'args: { command: "ls*" }',
    'args: { values: "a=1*" }',
    `if: 'args.command.startsWith("ls")'`,
    `if: 'args["script"] == ""'`,
  ])
    for (const rule of [allow, deny]) assert.match(problems([rule(`verbs: exec, ${when}`)]), /Rules can't see/, when);
  assert.match(problems([allow("verbs: exec, risks: free-command, args: { name: a }")]), /never matches/);
  const mixed = allow("verbs: [restart, exec]", "replaces: production");
  assert.match(problems([twoApprovals, mixed]), /^warns: .*also lifts “production” for exec/s);
  assert.match(
    problems([named], { more: breakGlass("freeCommands: true") }),
    /no effect until “when.verbs” lists exec/,
  );
  assert.match(problems([named], { key: 'podCommands: { images: "busybox:*" }' }), /is not one image/);
});

test("doctor says when only the key or only the rule is there, and when commands run as the bot", async () => {
  const findings = async (rules: readonly string[], key: string) => {
    const found = await checkPodCommands({ config: load(configText(rules, { key })) });
    return found.map(({ level, saw }) => `${level}: ${saw}`).join("\n");
  };
  const asPeople = 'impersonation: { user: { claim: sub, prefix: "" }, unlinked: { user: guest } }';
  assert.equal(await findings([twoApprovals], ""), "");
  assert.match(
    await findings([twoApprovals], "podCommands: {}"),
    /^warn: podCommands is set, but no rule permits exec/,
  );
  assert.match(await findings([named], ""), /^warn: It names exec, but none of its clusters is open/);
  assert.match(await findings([named], "podCommands: { free: true }"), /no rule permits free commands/);
  assert.match(await findings([named, free], "podCommands: {}"), /none of its clusters is open for free commands/);
  assert.match(await findings([named], "podCommands: {}"), /^warn: Only named commands can run, as the bot/);
  assert.match(await findings([named], `podCommands: {}, ${asPeople}`), /^ok: [^\n]*as the person who asks\.$/);
});

test("the example of the docs decides as its table says", () => {
  const page = readSection("docs/use/exec.md#rules-for-commands-in-pods");
  const { policy, clusters, warnings } = load(/^```yaml\n(.*?)^```/ms.exec(page)?.[1] ?? "");
  assert.equal(warnings, undefined);
  const rows = [...page.matchAll(/^\|(.*)\| (\w+):(\w+)\/(\w+) \|(.*)\|(.*)\|(.*)\|$/gm)];
  assert.equal(rows.length, 11);
  for (const row of rows) {
    const [group, cluster = "", namespace = "", workload = "", name, also = "", says] = row
      .slice(1)
      .map((c) => c.trim());
    const [key = "", value = ""] = also.split("=");
    const environment = clusters.find((one) => one.name === cluster)?.environment ?? "";
    const place = { ...checkout, cluster, environment, namespace, name: workload, labels: { [key]: value } };
    const who = { ...flush.who, groups: group ? [asGroupName(group)] : [] };
    const args = { ...(name && { name }), ...(key === "image" && { image: value }) };
    const decision = decidePolicy(policy, execQuestion(args, { who, places: [place] }));
    const refused = { "no-rule": "refused: no rule", "denied-by-policy": "refused" }[outcome(decision)];
    assert.equal(
      decision.kind === "deny" ? (refused ?? `refused by ${decision.rule}`) : outcome(decision),
      says,
      row[0],
    );
  }
});

/** Conditions that all match the question, and never list exec. */
const matching = fc.constantFrom<Partial<Match>>(
  {},
  { verbKinds: ["change"] },
  { verbs: ["*"] },
  { verbs: ["e*", "apply"] },
  { namespaces: ["shop"], groups: [asGroupName("platform")] },
  { kinds: ["pod"] },
  { names: ["checkout"] },
  { if: { expression: 'verb == "exec"', zone: "UTC" } },
);
const effect = fc.constantFrom<Rule["effect"]>(
  { kind: "allow" },
  { kind: "allow" },
  { kind: "approvals", requirement: makeRequirement(votes(1, "a")) },
  { kind: "approvals", requirement: makeRequirement(votes(2, "a")) },
  { kind: "approvals", requirement: makeRequirement(votes(1, "b")) },
  { kind: "deny", reason: "" },
);
const olderRules = fc
  .array(fc.tuple(matching, effect, fc.nat(3)), { maxLength: 5 })
  .map((drawn) =>
    drawn.map(([match, does, back], at) => makeRule(`r${at}`, match, does, back ? `r${at - back}` : null)),
  );

test("no policy that lacks the word permits it, and with the word each of its restrictions holds", async () => {
  const { policy } = load(configText([named, free]));
  await fc.assert(
    fc.property(olderRules, fc.constantFrom(flush, written), (rules, question) => {
      assert.equal(decidePolicy({ ...policy, rules }, question).kind, "deny");
      const decision = decidePolicy({ ...policy, rules: [...rules, ...policy.rules] }, question);
      assert.equal(
        decision.kind === "deny",
        rules.some((rule) => rule.effect.kind === "deny"),
      );
      if (decision.kind === "deny") return;
      const met = decision.kind === "approvals" ? decision.requirement : null;
      for (const rule of rules)
        if (rule.effect.kind === "approvals") assert.ok(requirementCovers(met, rule.effect.requirement), rule.name);
    }),
    { numRuns: runs(1500) },
  );
});
