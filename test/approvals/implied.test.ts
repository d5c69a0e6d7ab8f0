// Tests that a plan's implied verbs, and the data that a read shows, can restrict a decision but never allow it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkBreakGlass } from "../../src/approvals/policy/break-glass.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { impliedByPlan } from "../../src/changes/implied-verbs.ts";
import { findImages } from "../../src/kubernetes/find-images.ts";
import {
  makeMatch,
  makePerson,
  makePlace,
  makePlan,
  makePolicy,
  makeQuestion,
  makeRequirement,
  makeRule,
  votes,
} from "./make.ts";

const allow = { kind: "allow" };
const deny = { kind: "deny", reason: "No." };
const asks = (count, ...groups) => ({ kind: "approvals", requirement: makeRequirement(votes(count, ...groups)) });
const all = makeRule("all", {}, allow);
const decide = (question, ...rules) => {
  const { kind, rules: names, rule } = decidePolicy(makePolicy(rules), makeQuestion(question));
  return `${kind} ${rule ?? names.join(" ")}`.trim();
};

const pod = makePlace({ kind: "pod", name: "postgres-0", namespace: "data", operation: "delete" });
const drain = { verb: "drain", places: [pod], implied: [{ verb: "delete", args: {}, places: [pod] }] };

test("a rule that allows `delete` does not allow `drain`, and `drain` needs none", () => {
  assert.equal(decide(drain, makeRule("deletes", { verbs: ["delete"] }, allow)), "deny");
  assert.equal(decide(drain, makeRule("drains", { verbs: ["drain"] }, allow)), "allow drains");
});

test("the exceptions of a rule about `delete` hold for an eviction too", () => {
  const never = makeRule("never", { verbs: ["delete"] }, deny);
  assert.equal(decide(drain, all, never), "deny never");
  assert.equal(
    decide(drain, all, never, makeRule("pods", { verbs: ["delete"], kinds: ["pod"] }, allow, "never")),
    "allow all",
  );
  assert.equal(decide(drain, all, never, makeRule("drains", { verbs: ["drain"] }, allow, "never")), "allow all drains");
  assert.equal(
    decide(drain, all, never, makeRule("other", { verbs: ["drain"], namespaces: ["shop"] }, allow, "never")),
    "deny never",
  );
});

test("a relaxed verb stays relaxed, and the same people may approve under both names", () => {
  const two = makeRule("two", {}, asks(2, "platform"));
  assert.equal(
    decide(drain, two, makeRule("quick", { verbs: ["drain"] }, asks(1, "platform"), "two")),
    "approvals quick",
  );
  const rules = [
    makeRule("a", { verbs: ["drain"] }, asks(1, "platform")),
    makeRule("b", { verbs: ["delete"] }, asks(1, "platform", "data")),
  ];
  assert.deepEqual(decidePolicy(makePolicy(rules), makeQuestion(drain)).requirement.need, votes(1, "platform"));
});

test("an expression about the verb, and a limit, hold as if the verb were typed", () => {
  const condition = { expression: 'verb == "delete" && place.namespace == "data"', zone: "UTC" };
  assert.equal(decide(drain, all, makeRule("data", { if: condition }, deny)), "deny data");
  const grown = [makePlace({ operation: "update", replicas: { before: 2, after: 90 } })];
  const apply = { verb: "apply", places: grown, implied: [{ verb: "scale", args: { replicas: "90" }, places: grown }] };
  assert.equal(
    decide(apply, all, { ...makeRule("most", { verbs: ["scale"] }, allow), limits: { replicas: 50 } }),
    "deny most",
  );
});

const template = (image, annotations = {}) => ({
  metadata: { annotations },
  spec: { containers: [{ name: "app", image }] },
});
const running = { spec: { replicas: 2, template: template("shop:1") } };
const restarted = template("shop:1", { "kubectl.kubernetes.io/restartedAt": "now" });

for (const [verb, intent, spec, expected] of [
  ["apply", "apply", { template: template("shop:2") }, ["set image app=shop:2", "restart"]],
  ["apply", "apply", { replicas: 0 }, ["scale 0"]],
  ["apply", "apply", { paused: true }, ["pause"]],
  ["apply", "apply", { template: restarted }, ["restart"]],
  ["apply", "apply", { minReadySeconds: 5 }, []],
  ["set image", "set image", { template: template("shop:2") }, []],
  ["rollback", "rollback", { template: template("shop:0") }, []],
  ["a new verb", "other", { template: template("shop:2") }, ["apply", "set image app=shop:2", "restart"]],
  ["a new verb", "restart", { replicas: 9 }, ["scale 9"]],
])
  test(`${verb} that writes ${Object.keys(spec)} counts as ${expected.join(" and ") || "nothing else"}`, () => {
    const [change] = makePlan("one").changes;
    const changes = [{ ...change, before: running, after: { spec: { ...running.spec, ...spec } } }];
    const implied = impliedByPlan({ changes }, { verb, args: {}, intent }, () => "production");
    assert.deepEqual(
      implied.map((one) => `${one.verb} ${one.args.images ?? one.args.replicas ?? ""}`.trim()),
      expected,
    );
  });

test("the drain of a cordoned node counts as `delete` of its pods, and not of the node", () => {
  const [change] = makePlan("one").changes;
  const changes = [{ ...change, operation: "delete", after: null }];
  const typedObjects = [{ object: { ...change.object, name: "node-2" }, labels: {}, images: [] }];
  const implied = impliedByPlan({ changes, typedObjects }, { verb: "drain", args: {}, intent: "cordon" }, () => "");
  assert.deepEqual(
    implied.map(({ verb, places }) => `${verb} ${places[0].name}`),
    [`delete ${change.object.name}`, "drain node-2"],
  );
});

test("images are found wherever a resource names them", () => {
  const found = (spec) => findImages({ spec });
  assert.deepEqual(
    found({ jobTemplate: { spec: { template: { spec: { initContainers: [{ name: "a", image: "x:1" }] } } } } }),
    ["a=x:1"],
  );
  assert.deepEqual(found({ image: "spark:3", driver: { image: "spark:4" } }), ["*=spark:3", "driver=spark:4"]);
  assert.deepEqual(found({ imageName: "postgres:17" }), ["*=postgres:17"]);
  assert.deepEqual(found({ values: { image: { repository: "shop", tag: 2 } } }), ["*=shop:2"]);
  assert.deepEqual(found({ images: [{ name: "shop", newTag: "latest" }] }), ["*=shop:latest"]);
  assert.deepEqual(found({ source: { kustomize: { images: ["shop=mirror/shop:2"] } } }), ["*=mirror/shop:2"]);
  assert.deepEqual(found({ source: { helm: { parameters: [{ name: "image.tag", value: "latest" }] } } }), [
    "*=:latest",
  ]);
});

test("a rule against `get` on one kind denies the reads that show that kind, and no others", () => {
  const scope = makePlace({ kind: "", name: "" });
  const read = (verb, kind) =>
    decide({ verb, verbKind: "read", places: [scope] }, all, makeRule("no", { verbs: ["get"], kinds: [kind] }, deny));
  assert.equal(read("rollouts", "rollout.argoproj.io"), "deny no");
  assert.equal(read("backups", "cronjob.batch"), "deny no");
  assert.equal(read("who-can", "rolebinding.rbac.authorization.k8s.io"), "deny no");
  for (const verb of ["rollouts", "backups", "who-can", "diagnose", "changes"])
    assert.equal(read(verb, "secret"), "allow all");
});

test("Guarantee (policy): If a rule requires sign-in, membership of a Slack user group can restrict a person but never allows anything", () => {
  const who = { userId: "U1", groups: ["engineers"], weakGroups: ["engineers"], assurance: "linked", subject: "i#s" };
  const of = (assurance) => ({ groups: ["engineers"], assurance });
  const { reason } = decidePolicy(makePolicy([makeRule("in", of("linked"), allow)]), makeQuestion({ who }));
  assert.match(reason, /rule in requires sign-in, so the Slack user group of engineers does not count/);
  const condition = { expression: '"engineers" in who.groups', zone: "UTC" };
  assert.match(decide({ who }, makeRule("in", { assurance: "linked", if: condition }, allow)), /^deny/);
  assert.match(decide({ who }, makeRule("in", { beneficiary: of("linked") }, allow)), /^deny/);
  assert.equal(decide({ who }, makeRule("in", of("directory"), allow)), "allow in");
  assert.equal(decide({ who: { ...who, weakGroups: [] } }, makeRule("in", of("linked"), allow)), "allow in");
  assert.equal(decide({ who }, all, makeRule("in", of("linked"), asks(1, "platform"))), "approvals in");
});

test("break-glass reaches a rollback through its owner only if all that the owner changes lies within its namespaces", () => {
  const [change] = makePlan("one").changes;
  const kind = { ...change.object.kind, group: "argoproj.io", singular: "application" };
  const app = { ...change, object: { ...change.object, kind, namespace: "argocd", name: "shop" }, deploys: [] };
  const typedAs = { verb: "rollback", args: {}, places: [makePlace()] };
  const rule = {
    groups: ["platform"],
    assurance: "none",
    exceptRisks: [],
    match: makeMatch({ verbs: ["rollback"], namespaces: ["shop"] }),
  };
  const mayFor = (...namespaces) => {
    const places = [
      makePlace({ kind: "application.argoproj.io", namespace: "argocd", name: "shop" }),
      ...namespaces.map((namespace) => makePlace({ namespace, kind: "service" })),
    ];
    const request = { requester: {}, plan: { ...makePlan("one"), changes: [app], typedAs } };
    return (
      checkBreakGlass(rule, {
        request,
        by: makePerson("ana", ["platform"]),
        question: makeQuestion({ verb: "sync", places }),
      }) === null
    );
  };
  assert.deepEqual([mayFor("shop"), mayFor("shop", "payments")], [true, false]);
});

test("break-glass for one workload does not reach the owner's other workloads", () => {
  const rule = {
    groups: ["platform"],
    assurance: "none",
    exceptRisks: [],
    match: makeMatch({ verbs: ["rollback"], names: ["checkout"] }),
  };
  const request = {
    requester: {},
    plan: { ...makePlan("one"), typedAs: { verb: "rollback", args: {}, places: [makePlace()] } },
  };
  const mayWith = (other) => {
    const question = makeQuestion({ verb: "helm rollback", places: [makePlace(), makePlace(other)] });
    return checkBreakGlass(rule, { request, by: makePerson("ana", ["platform"]), question }) === null;
  };
  assert.deepEqual([mayWith({ kind: "service", name: "web" }), mayWith({ name: "payments" })], [true, false]);
});
