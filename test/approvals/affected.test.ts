// Tests how the policy decides the objects that a write affects.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { checkBreakGlassScope } from "../../src/approvals/policy/break-glass.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { requirementCovers } from "../../src/approvals/policy/steps.ts";
import { recordedQuestion } from "../../src/approvals/simulate/recorded-question.ts";
import { placeKey } from "../../src/core/policy/affected.ts";
import "../support/property-seed.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";

const app = makePlace({ namespace: "argocd", kind: "application.argoproj.io", name: "bank", operation: "delete" });
const affected = (more = {}) =>
  makePlace({ namespace: "bank", operation: "delete", resource: "deployments.apps", ...more });
const deleting = (...places) =>
  makeQuestion({ verb: "delete", args: { target: "app" }, places: [app], affects: { [placeKey(app)]: places } });
const [allow, deny] = [{ kind: "allow" }, { kind: "deny", reason: "No." }];
const ask = (group) => ({ kind: "approvals", requirement: makeRequirement(votes(1, group)) });
const apps = makeRule("apps", { namespaces: ["argocd"] }, allow);
const isDenied = (match, question) =>
  decidePolicy(makePolicy([apps, makeRule("no", match, deny)]), question).kind === "deny";
const freezeOf = (match) => ({
  name: "fz",
  match: makeMatch(match),
  reason: "",
  window: { kind: "between", from: 0, until: 9e15 },
});

test("Guarantee (policy): What denies or asks approvals for an object also holds for a write that affects it", async () => {
  const [names, namespaces, labels] = [
    ["a", "b", "ab"],
    ["x", "y"],
    [{}, { t: "1" }, { t: "2" }],
  ];
  const one = (values) => fc.constantFrom(...values);
  const place = fc.record({ name: one(names), namespace: one(namespaces), labels: one(labels) }).map(affected);
  const match = fc.record({
    names: fc.subarray([...names, "a*"], { maxLength: 1 }),
    namespaces: fc.subarray(namespaces, { minLength: 1 }),
    labels: one(labels),
    withoutLabels: one([[], [], ["t"]]),
    args: one([{}, {}, {}, { target: ["*/b"] }]),
  });
  const rules = fc.array(fc.tuple(match, one([deny, ask("one"), ask("two"), allow])), { maxLength: 3 });
  const property = fc.property(rules, fc.array(place, { maxLength: 8 }), (drawn, places) => {
    const own = drawn.map(([when, effect], index) => makeRule(`r${index}`, when, effect));
    const whole = decidePolicy(makePolicy([apps, ...own]), deleting(...places));
    const typed = places.map((single) => {
      const args = { target: `prod:${single.namespace}/deployments.apps/${single.name}` };
      return decidePolicy(
        makePolicy([makeRule("all", {}, allow), ...own]),
        makeQuestion({ verb: "delete", args, places: [single] }),
      );
    });
    assert.equal(whole.kind, ["deny", "approvals"].find((kind) => typed.some((part) => part.kind === kind)) ?? "allow");
    for (const { requirement } of whole.kind === "approvals" ? typed : [])
      assert.ok(requirement === undefined || requirementCovers(whole.requirement, requirement));
  });
  await fc.assert(property, { numRuns: 500 });
});

test("affected objects count in no limit, and permit nothing", () => {
  const limited = { ...makeRule("all", {}, allow), limits: { objects: 1, deletions: 1, namespaces: 1, replicas: 2 } };
  const large = affected({ name: "large", operation: "update", replicas: { before: 9, after: 9 } });
  assert.equal(decidePolicy(makePolicy([limited]), deleting(affected(), large)).kind, "allow");
  const onlyBank = makePolicy([makeRule("bank", { namespaces: ["bank"] }, ask("one"))]);
  assert.equal(decidePolicy(onlyBank, deleting(affected())).code, "no-rule");
});

test("Guarantee (policy): A kind that can't be listed fails closed, for that kind and namespace only", () => {
  const question = deleting(affected({ kind: "secret", resource: "secrets", name: "" }));
  const target = (pattern) => ({ args: { target: [pattern] } });
  for (const match of [
    { names: ["key"] },
    { labels: { keep: "yes" } },
    target("prod:bank/secrets/key"),
    target("*/key"),
  ])
    assert.ok(isDenied(match, question), JSON.stringify(match));
  for (const match of [{ kinds: ["configmap"] }, { namespaces: ["shop"] }, target("prod:shop/*")])
    assert.ok(!isDenied(match, question), JSON.stringify(match));
});

test("a condition sees each object, and so do the verbs that a step implies", () => {
  const question = deleting(affected(), affected({ name: "last" }));
  assert.ok(isDenied({ if: { expression: 'place.name == "last"', zone: "UTC" } }, question));
  const step = { step: "one", verb: "helm upgrade", verbKind: "change", args: {}, risks: [], places: [app] };
  const steps = [{ ...step, implied: [{ verb: "delete", args: {}, places: [app] }] }];
  assert.ok(isDenied({ verbs: ["delete"], names: ["last"] }, { ...question, verb: "run runbook", steps }));
});

test("a namespace's freeze holds for its deletion, and a denial is reported before a freeze", () => {
  const policy = makePolicy(
    [apps, makeRule("no", { namespaces: ["shop"] }, deny)],
    [freezeOf({ namespaces: ["bank"] })],
  );
  const places = [makePlace({ kind: "namespace", namespace: null, name: "bank", operation: "delete" })];
  assert.equal(findBlockingFreeze(policy, makeQuestion({ verb: "delete", places }))?.name, "fz");
  assert.equal(decidePolicy(policy, deleting(affected())).code, "frozen");
  assert.equal(decidePolicy(policy, deleting(affected(), affected({ namespace: "shop" }))).code, "denied-by-policy");
});

test("Guarantee (emergencies): Break-glass does not reach beyond its namespaces through an app", () => {
  const check = (namespaces) =>
    checkBreakGlassScope(
      { match: makeMatch({ namespaces, kinds: [app.kind] }), exceptRisks: [] },
      deleting(affected()),
      "",
    );
  assert.match(check(["argocd"]).message, /also affects deployment\/checkout in bank/);
  assert.equal(check(["argocd", "bank"]), null);
});

test("the audit record of a question does not grow with a namespace", () => {
  const many = Array.from({ length: 5_000 }, (_, index) => affected({ name: `w${index}` }));
  assert.equal(recordedQuestion(deleting(...many)).affects[placeKey(app)].length, 101);
});

test("an affected object's rule lengthens no time of the change's own", () => {
  const asking = (group, more) => ({ kind: "approvals", requirement: makeRequirement(votes(1, group), more) });
  const rules = [
    makeRule("own", { namespaces: ["argocd"] }, asking("one", { expiresInMs: 1_000, said: [] })),
    makeRule("long", { namespaces: ["bank"] }, asking("two", { expiresInMs: 9_000, said: ["expiresInMs"] })),
  ];
  assert.equal(decidePolicy(makePolicy(rules), deleting(affected())).requirement.expiresInMs, 1_000);
});

test("a rule against deleting namespaces holds only where one may be deleted", () => {
  const namespace = { kind: "namespace", namespace: null };
  const places = [namespace, { ...namespace, operation: "update" }, { kind: "", name: "" }];
  const denied = places.map((place) =>
    isDenied({ verbs: ["delete"], kinds: ["namespace"] }, deleting(affected(place))),
  );
  assert.deepEqual(denied, [true, false, false]);
});
