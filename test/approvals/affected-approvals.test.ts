// Tests which approvals and reasons a decision gets from the objects that its change affects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { placeInNamespaces } from "../../src/approvals/policy/in-namespaces.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { placeKey } from "../../src/core/policy/affected.ts";
import { makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";

const written = makePlace();
const inBank = (name: string, more = {}) =>
  makePlace({ namespace: "bank", name, operation: "update", resource: "deployments.apps", ...more });
const asking = (group: string, match: object) =>
  makeRule(group, match, { kind: "approvals", requirement: makeRequirement(votes(1, group)) });
const all = makeRule("all", {}, { kind: "allow" });

function decide(rules, affected, more = {}) {
  const question = makeQuestion({ places: [written], affects: { [placeKey(written)]: affected }, ...more });
  return decidePolicy(makePolicy(rules), question);
}

test("an affected object adds the approvals of its own rules, and of no others", () => {
  const rules = [all, asking("bank", { namespaces: ["bank"] }), asking("mail", { namespaces: ["mail"] })];
  assert.deepEqual(decide(rules, [inBank("api")]).requirement.need, votes(1, "bank"));
});

test("a rule that holds for the written object too leaves the decision as it is", () => {
  const rules = [asking("platform", {})];
  assert.deepEqual(decide(rules, [inBank("api")]), decide(rules, []));
});

test("an added rule has one reason, which names the first object that it holds for", () => {
  const affected = [inBank("api"), inBank("worker", { operation: "delete" })];
  const { because } = decide([all, asking("bank", { namespaces: ["bank"] })], affected);
  const reasons = because.filter(({ rule }) => rule === "bank").map(({ message }) => message);
  assert.deepEqual(reasons, ["holds because this also affects deployment/api in bank on prod"]);
});

test("an exception for the typed arguments also holds where an affected object counts as the same verb", () => {
  const rules = [
    all,
    makeRule("no-scaling", { verbs: ["scale"] }, { kind: "deny", reason: "No." }),
    makeRule("to-two", { verbs: ["scale"], args: { replicas: ["2"] } }, { kind: "allow" }, "no-scaling"),
  ];
  const affected = [inBank("api", { countsAs: [{ verb: "scale" }] })];
  assert.equal(decide(rules, affected, { verb: "scale", args: { replicas: "2" } }).kind, "allow");
  assert.equal(decide(rules, affected, { verb: "rollback" }).kind, "deny");
});

test("only a named Namespace of a cluster counts as being in the namespace of its name", () => {
  const namespacesOf = (more: object) => {
    const place = makePlace({ kind: "namespace", namespace: null, name: "bank", ...more });
    return placeInNamespaces(place).map(({ namespace }) => namespace);
  };

  assert.deepEqual(namespacesOf({}), ["bank"]);
  for (const other of [{ kind: "node" }, { name: "" }, { system: "temporal" }])
    assert.deepEqual(namespacesOf(other), []);
});
