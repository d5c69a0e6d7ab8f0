// Tests that rules and freezes about Deployments restrict Argo Rollouts, and allow nothing for them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";

const allow = { kind: "allow" };
const deny = { kind: "deny", reason: "No." };
const asks = (count) => ({ kind: "approvals", requirement: makeRequirement(votes(count, "platform")) });
const all = makeRule("all", {}, allow);
const [deployments, rollouts] = [{ kinds: ["deployment.apps"] }, { kinds: ["rollout.argoproj.io"] }];
const where = (expression) => ({ if: { expression, zone: "UTC" } });

const scale = makeQuestion({
  verb: "scale",
  args: { target: "production:shop/rollouts.argoproj.io/web", replicas: "90" },
  places: [
    makePlace({ kind: "rollout.argoproj.io", name: "web", operation: "update", replicas: { before: 2, after: 90 } }),
  ],
});
const decide = (...rules) => {
  const { kind, rules: names, rule } = decidePolicy(makePolicy(rules), scale);
  return `${kind} ${rule ?? names.join(" ")}`.trim();
};

test("Guarantee (policy): Denials, approvals, limits and freezes that name Deployments also hold for Rollouts", () => {
  const byTarget = { args: { target: ["*/deployments.apps/web"] } };
  for (const when of [deployments, { kinds: ["*.apps"] }, byTarget, where('place.kind == "deployment.apps"')]) {
    assert.equal(decide(all, makeRule("no", when, deny)), "deny no");
    assert.equal(decide(all, makeRule("two", when, asks(2))), "approvals two");
    assert.equal(decide(all, { ...makeRule("most", when, allow), limits: { replicas: 50 } }), "deny most");
  }
  const window = { from: scale.now - 1, until: scale.now + 1 };
  const freezes = [{ name: "sale", reason: "The sale.", window, match: makeMatch(deployments) }];
  assert.equal(decidePolicy({ ...makePolicy([all]), freezes }, scale).code, "frozen");
});

test("a rule about Deployments allows nothing for a Rollout, and replaces no rule that matches it", () => {
  assert.equal(decide(makeRule("yes", deployments, allow)), "deny");
  assert.equal(decide(makeRule("one", deployments, asks(1))), "deny");
  assert.equal(decide({ ...makeRule("most", deployments, allow), limits: { replicas: 100 } }), "deny");
  assert.equal(decide(makeRule("two", {}, asks(2)), makeRule("quick", deployments, allow, "two")), "approvals two");
});

test("its exceptions hold, and a rule that names Rollouts means what it says", () => {
  const no = makeRule("no", deployments, deny);
  assert.equal(decide(all, no, makeRule("web", { ...deployments, names: ["web"] }, allow, "no")), "allow all");
  assert.equal(decide(all, no, makeRule("argo", rollouts, allow, "no")), "allow all argo");
  assert.equal(decide(all, makeRule("others", where('place.kind != "rollout.argoproj.io"'), deny)), "allow all");
  assert.equal(decide(all, makeRule("sets", { kinds: ["statefulset.apps"] }, deny)), "allow all");
});
