// Tests rules that name keys, bound values and limit the time, and what a policy permits without spelling out a verb.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkBreakGlassScope } from "../../src/approvals/policy/break-glass.ts";
import { explain } from "../../src/approvals/policy/explain.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { clusterVerbRights } from "../../src/cli/rbac/verbs.ts";
import { loadErrors, loadRules, outcome, questionFor, twoApprovals } from "./yaml-policy.ts";

const one = "approvals: { count: 1, from: platform }";
const rule = (name: string, when: string, effect: string) => `{ name: ${name}, when: { ${when} }, ${effect} }`;
const relaxing = (when: string) => rule("easy", when, "allow: true, replaces: production");
const two = "2 of platform";

function expectOutcomes(rules: readonly string[], expected: Readonly<Record<string, string>>): void {
  const config = loadRules(rules);
  const decide = (command: string) => outcome(decidePolicy(config.policy, questionFor(config, command)));
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((command) => [command, decide(command)])), expected);
}

test("Guarantee (policy): A rule that names keys permits a command only if every key fits, and restricts it if any does", () => {
  const rules = [
    twoApprovals,
    relaxing("verbs: set env, sets: { LOG_LEVEL: [debug, info] }"),
    rule("database", 'verbs: set env, sets: { "DB_*": "*" }', "deny: No."),
  ];
  expectOutcomes(rules, {
    "set env shop/cart LOG_LEVEL=debug": "allowed",
    "set env shop/cart LOG_LEVEL=Debug": two,
    "set env shop/cart log_level=debug": two,
    "set env shop/cart LOG_LEVEL-": two,
    "set env shop/cart LOG_LEVEL=debug OTHER=1": two,
    "set env shop/cart LOG_LEVEL=debug DB_HOST-": "database",
    // Only the plan knows these keys.
    "set env shop/cart --from configmap/cart": "database",
  });
});

test("a change without for is longer than any time", () => {
  const long = rule("long", "verbs: autoscale, for: { above: 1d }", "deny: No.");
  expectOutcomes([twoApprovals, relaxing("verbs: set env, for: { max: 1h }"), long], {
    "set env shop/cart A=1 for 60m": "allowed",
    "set env shop/cart A=1 for 1H": "allowed",
    "set env shop/cart A=1 for 1h1s": two,
    "set env shop/cart A=1": two,
    "autoscale shop/cart --min 5 for 24h": two,
    "autoscale shop/cart --min 5 for 25h": "long",
    "autoscale shop/cart --min 5": "long",
  });
});

test("quantities are compared by their amount, and no limit is above every bound", () => {
  const sets = '"*.memory": { max: 4Gi }, requests.cpu: ["0.7"]';
  const large = rule("large", "verbs: set resources, sets: { limits.cpu: { above: 8 } }", "deny: No.");
  expectOutcomes([twoApprovals, relaxing(`verbs: set resources, sets: { ${sets} }`), large], {
    "set resources shop/cart --limits memory=4096Mi --requests memory=4G": "allowed",
    "set resources shop/cart --limits memory=4294967297": two,
    "set resources shop/cart --limits memory=0": two,
    "set resources shop/cart --requests memory=0": two,
    "set resources shop/cart --requests cpu=700m": "allowed",
    "set resources shop/cart --limits cpu=8000m": two,
    "set resources shop/cart --limits cpu=8001m": "large",
    "set resources shop/cart --limits cpu=0": "large",
  });
});

test("bounds on a variable take only plain numbers, and a key must fit every pattern that matches it", () => {
  expectOutcomes(
    [twoApprovals, relaxing('verbs: set env, sets: { "POOL_*": "*", POOL_SIZE: { min: 1, below: 50 } }')],
    {
      "set env shop/cart POOL_SIZE=49 POOL_NAME=a": "allowed",
      ...Object.fromEntries(
        ["50", "0", "010", "1e1", "20m"].map((size) => [`set env shop/cart POOL_SIZE=${size}`, two]),
      ),
    },
  );
});

test("a list with apply permits none of the verbs, and a wildcard only those that apply may", () => {
  const command = "set env shop/cart A=1";
  expectOutcomes([rule("manifests", "verbs: apply", one)], { [command]: "no-rule" });
  expectOutcomes([rule("sets", 'verbs: "set *"', one)], { [command]: "no-rule" });
  expectOutcomes([rule("sets", 'verbs: ["set *", apply]', one)], { [command]: "1 of platform" });
  expectOutcomes([twoApprovals, relaxing('verbs: "set *"')], { [command]: two });
  for (const when of [
    "verbs: set env",
    `actions: change, if: 'verb == "set env"'`,
    `if: 'typed in ["scale", "set env"]'`,
  ])
    expectOutcomes([twoApprovals, relaxing(when)], { [command]: "allowed" });
  expectOutcomes([twoApprovals, relaxing(`if: 'reason == "expand" || verb != "apply"'`)], {
    "expand shop/data 9Gi": two,
  });
});

test("a rule that spells out the verb lifts only the restrictions that it names", () => {
  const rules = [twoApprovals, rule("calm", "verbs: restart", "deny: No.")];
  expectOutcomes([...rules, relaxing("verbs: set env")], { "set env shop/cart A=1": "calm" });
  const both = rule("easy", "verbs: set env", "allow: true, replaces: [production, calm]");
  expectOutcomes([...rules, both], { "set env shop/cart A=1": "allowed", "restart shop/cart": "calm" });
});

test("set config needs a rule for the restart of its users, also where a rule spells it out", () => {
  const settings = rule("settings", "verbs: set config", one);
  expectOutcomes([settings], { "set config shop/cart A=1": "no-rule" });
  expectOutcomes([settings, rule("restarts", "verbs: restart", one)], { "set config shop/cart A=1": "1 of platform" });
});

test("break-glass that spells out the verb need not cover apply", () => {
  const covers = (verbs: string) => {
    const section = `breakglass: { groups: platform, when: { verbs: ${verbs} }, notifyChannels: "#x", review: { group: leads, count: 1 } }`;
    const config = loadRules([twoApprovals, rule("glass", "actions: own", "allow: true")], section);
    const question = questionFor(config, "set env shop/cart A=1");
    return checkBreakGlassScope(config.policy.breakGlass ?? assert.fail(), question, "") === null;
  };
  assert.deepEqual(["set env", '"set *"', '["set *", apply]'].map(covers), [true, false, true]);
});

test("the reasons name each key that does not fit, and no value", () => {
  const config = loadRules([twoApprovals, relaxing("verbs: set env, sets: { A: x }, for: { max: 1h }")]);
  const lines = explain(decidePolicy(config.policy, questionFor(config, "set env shop/cart A=x B=hunter")));
  assert.match(lines.join("\n"), /sets: A fits, B does not fit; the rule asks for A \(x\)\n.*for: no end; .* max 1h/);
  assert.doesNotMatch(lines.join("\n"), /hunter/);
});

test("loading names each mistake in sets and for", () => {
  const mistakes: Readonly<Record<string, RegExp>> = {
    'sets: { A: "*" }': /“sets” needs “verbs” with only these, spelled out: .*set env/,
    'verbs: "set *", sets: { A: "*" }': /“sets” needs “verbs”/,
    "verbs: expand, for: { max: 1h }": /“for” needs “verbs”/,
    "verbs: set env, for: { max: 1 hour }": /does not have the right form/,
    "verbs: set env, for: { min: 2h, max: 1h }": /Nothing is within these bounds/,
    'verbs: set env, sets: { A=1: "*" }': /“A=1” is no key/,
    "verbs: set env, sets: { A: { maximum: 1 } }": /“maximum” is not known here/,
    "verbs: set resources, sets: { memory: { max: 4Gi } }": /Write requests.memory, limits.memory, or "\*.memory"/,
    "verbs: set resources, sets: { limits.memory: { max: 4GB } }": /“4GB” is no number or quantity/,
    "verbs: set resources, sets: { limits.memory: { max: 512m } }": /“512m” is 0.512 bytes/,
    "verbs: autoscale, sets: { maxx: { max: 5 } }": /autoscale sets no key “maxx”/,
  };
  for (const [when, message] of Object.entries(mistakes))
    assert.match(loadErrors([twoApprovals, relaxing(when)]), message);
  assert.equal(
    loadErrors([twoApprovals, relaxing("verbs: set resources, sets: { limits.nvidia.com/gpu: { max: 1 } }")]),
    "",
  );
});

test("Guarantee (policy): The bot asks for no right for a command such as “set config” under a policy that can't allow it", () => {
  const editingVerbs = (...rules: readonly string[]) => {
    const config = loadRules(rules);
    const rights = clusterVerbRights(config, config.clusters[0] ?? assert.fail(), { listed: [], allVerbs: false });
    return rights.map(({ name }) => name).filter((name) => config.policy.verbs[name]?.isLikeApply);
  };
  assert.deepEqual(editingVerbs(rule("old", 'verbs: ["set *", "e*", restart]', one)), []);
  assert.deepEqual(editingVerbs(rule("old", "verbs: apply", one)), []);
  assert.deepEqual(editingVerbs(twoApprovals, rule("no", "verbs: apply", "deny: No.")), []);
  assert.deepEqual(editingVerbs(rule("new", "verbs: expand", one)), ["expand"]);
  assert.equal(editingVerbs(twoApprovals).length, 6);
});
