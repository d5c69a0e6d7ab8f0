// Tests that what restricts a namespace also holds for its Namespace, and for a binding in the whole cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makeMatch, makePlace, makeQuestion } from "./make.ts";
import { loadRules, outcome, questionFor } from "./yaml-policy.ts";

const roles = "access: { admins: platform, roles: [{ name: wide, title: Wide, clusterRole: view, scope: cluster }] }";
const open = "{ name: open, when: { actions: change }, allow: true }";
const closed = "{ name: closed, when: { namespaces: vault }, deny: No. }";
const guarded = "{ name: guarded, when: { actions: change, namespaces: vault }, approvals: { count: 1, from: leads } }";
const general = "{ name: general, when: { actions: change }, approvals: { count: 2, from: platform } }";

const bindingKind = "clusterrolebinding.rbac.authorization.k8s.io";
const operations = ["create", "update", "delete"] as const;

const namespace = (name: string, operation = "update") =>
  makePlace({ kind: "namespace", namespace: null, name, operation });
const binding = (operation = "create") => makePlace({ kind: bindingKind, namespace: null, name: "all", operation });
const writing = (...places) => makeQuestion({ verb: places[0].operation === "delete" ? "delete" : "apply", places });
const decide = (rules: readonly string[], ...places) =>
  outcome(decidePolicy(loadRules(rules).policy, writing(...places)));

test("Guarantee (policy): A namespace's denials, approvals and freezes hold for its Namespace and for a ClusterRoleBinding", () => {
  const window = { kind: "between", from: 0, until: 9e15 } as const;
  const freezes = [{ name: "still", match: makeMatch({ namespaces: ["vault"] }), reason: "", window }];
  const frozen = { ...loadRules([open]).policy, freezes };

  for (const place of operations.flatMap((operation) => [namespace("vault", operation), binding(operation)])) {
    assert.equal(decide([open, closed], place), "closed");
    assert.equal(decide([open, guarded], place), "1 of leads");
    assert.equal(outcome(decidePolicy(frozen, writing(place))), "still");
    assert.equal(findBlockingFreeze(frozen, writing(place))?.name, "still");
  }
});

test("they don't hold for another Namespace, or for another object in no namespace", () => {
  assert.equal(decide([open, closed], namespace("garden")), "allowed");
  assert.equal(decide([open, closed], makePlace({ kind: "node", namespace: null, name: "vault" })), "allowed");
});

test("a rule on namespaces permits neither, and relaxes nothing for them", () => {
  const inVault = "{ name: easy, when: { namespaces: vault }, allow: true";
  for (const place of [namespace("vault"), binding()]) {
    assert.equal(decide([`${inVault} }`], place), "no-rule");
    assert.equal(decide([general, `${inVault}, replaces: general }`], place), "2 of platform");
  }
});

test("an exception for objects in no namespace still holds, as for a runbook that creates a Namespace", () => {
  for (const when of [`kinds: [namespace, ${bindingKind}]`, `if: 'place.namespace == ""'`])
    for (const place of [namespace("preview-7", "create"), binding()])
      assert.equal(
        decide([general, `{ name: easy, when: { ${when} }, allow: true, replaces: general }`], place),
        "allowed",
      );
});

test("an exception for one namespace reaches neither a binding in all, nor a Namespace in the same manifest", () => {
  const teams = '{ name: teams, when: { namespaces: "team-*" }, deny: No. }';
  const rules = [open, teams, "{ name: own, when: { namespaces: team-a }, allow: true, replaces: teams }"];

  assert.equal(decide(rules, namespace("team-a")), "allowed");
  assert.equal(decide(rules, binding()), "teams");
  assert.equal(decide(rules, makePlace({ namespace: "team-a" }), namespace("team-b")), "teams");
});

test("a grant on the whole cluster meets what a grant in one namespace would, and nothing else", () => {
  const grant = (...rules: readonly string[]) => {
    const config = loadRules(["{ name: grants, when: { verbs: grant }, allow: true }", ...rules], roles);
    return decidePolicy(config.policy, questionFor(config, "grant me wide on production: for 1h"));
  };
  const denying = (when: string) => `{ name: closed, when: { ${when} }, deny: No. }`;

  assert.equal(grant(closed).reason, "No. This also affects rights in every namespace on production.");
  for (const when of [
    `if: 'place.namespace.startsWith("va")'`,
    "namespaces: vault, kinds: rolebinding.rbac.authorization.k8s.io",
  ])
    assert.equal(outcome(grant(denying(when))), "closed", when);
  for (const when of ["names: ledger", "labels: { tier: gold }", "namespaces: vault, kinds: secret"])
    assert.equal(outcome(grant(denying(when))), "allowed", when);

  const exception = `{ name: auditors, when: { kinds: ${bindingKind} }, allow: true, replaces: closed }`;
  assert.equal(outcome(grant(closed, exception)), "allowed");
});
