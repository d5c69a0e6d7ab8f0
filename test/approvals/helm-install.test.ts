// Tests which rules permit `helm install` and `helm uninstall`, and which restrict them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { allowingRules } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { loadRules, outcome, questionFor, twoApprovals } from "./yaml-policy.ts";

const commands = {
  "helm install": "helm install blog company/blog -n web",
  "helm uninstall": "helm uninstall blog -n web",
};
const named = "{ name: releases, when: { verbs: [helm install, helm uninstall] }, allow: true }";

function decide(rules: readonly string[], command: string) {
  const config = loadRules(rules);
  return decidePolicy(config.policy, questionFor(config, command));
}

test("Guarantee (policy): Only a rule that lists helm install or helm uninstall permits it, or gives it rights", () => {
  for (const verbs of [
    '["*"]',
    '["helm *", apply, delete]',
    '["helm install*", "helm un*", apply, delete]',
    "[helm upgrade, apply, delete]",
  ]) {
    const rules = [`{ name: wide, when: { actions: change, verbs: ${verbs} }, allow: true }`, twoApprovals];
    for (const [name, command] of Object.entries(commands)) {
      const decision = decide(rules, command);
      assert.match(
        decision.kind === "deny" ? decision.reason : "",
        new RegExp(`Only a rule with “verbs: ${name}”`),
        verbs,
      );
      const cluster = { name: "production", environment: "production" };
      assert.deepEqual(allowingRules(loadRules(rules).policy, { name, kind: "change" }, cluster), []);
    }
  }
});

test("wildcards still deny them, and ask for their approvals", () => {
  for (const command of Object.values(commands)) {
    assert.equal(outcome(decide([named, twoApprovals], command)), "2 of platform");
    assert.equal(
      outcome(
        decide(
          [named, twoApprovals, '{ name: never, when: { verbs: "helm *", namespaces: web }, deny: No. }'],
          command,
        ),
      ),
      "never",
    );
  }
});

test("a rule must allow apply or delete too", () => {
  for (const command of Object.values(commands)) assert.equal(outcome(decide([named], command)), "no-rule");
});

test("one refusal names every verb that lacks a rule", () => {
  const config = loadRules(["{ name: helm, when: { verbs: helm rollback }, allow: true }"]);
  const question = { ...questionFor(config, "helm rollback blog -n web"), typed: "helm rollback" };
  const steps = ["rollback", "apply", "apply", "delete"].map((verb) => ({ ...question, verb, step: verb }));
  const decision = decidePolicy(config.policy, { ...question, steps });
  assert.match(
    decision.kind === "deny" ? decision.reason : "",
    /may not use “rollback”.* also counts as “apply” and “delete”, which/,
  );
});
