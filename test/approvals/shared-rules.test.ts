// Tests which rules hold for a part of a written object, such as the pod of a deleted Job.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { placeKey } from "../../src/core/policy/affected.ts";
import { makePlace, makeQuestion } from "./make.ts";
import { loadRules } from "./yaml-policy.ts";

const { policy } = loadRules([
  "{ name: all, when: { actions: change }, allow: true }",
  "{ name: gold, when: { actions: change, labels: { tier: gold } }, deny: Gold stays. }",
  "{ name: scratch, when: { verbs: delete, kinds: job.batch, names: scratch }, allow: true, replaces: gold }",
]);

const job = (name, labels) => makePlace({ kind: "job.batch", name, labels, operation: "delete" });
const goldPod = {
  ...makePlace({ kind: "pod", name: "worker", labels: { tier: "gold" }, operation: "delete" }),
  resource: "pods",
  isRelated: true,
  sharesRules: true,
};
const [scratch, other] = [job("scratch", { tier: "gold" }), job("other", {})];

const decideWithPodOf = (owner) =>
  decidePolicy(
    policy,
    makeQuestion({ verb: "delete", places: [scratch, other], affects: { [placeKey(owner)]: [goldPod] } }),
  ).kind;

test("Guarantee (policy): An exception for one written object covers its own parts, and not those of another", () => {
  assert.equal(decideWithPodOf(scratch), "allow");
  assert.equal(decideWithPodOf(other), "deny");
});

test("a route or a volume that few may read meets the rules on its kind, and not those on any name", () => {
  const rules = loadRules([
    "{ name: all, when: { actions: change }, allow: true }",
    "{ name: api, when: { actions: change, names: api }, deny: Ask its team. }",
    "{ name: volumes, when: { verbs: delete, kinds: persistentvolume }, deny: Volumes stay. }",
  ]).policy;
  const decideWith = (kind, fields) => {
    const unread = { ...goldPod, kind, name: "", labels: {}, labelsKnown: false, ...fields };
    const question = makeQuestion({ verb: "delete", places: [other], affects: { [placeKey(other)]: [unread] } });
    return decidePolicy(rules, question).rule ?? "allowed";
  };

  assert.equal(decideWith("virtualservice.networking.istio.io", {}), "api");
  assert.equal(decideWith("virtualservice.networking.istio.io", { onlyByKind: true }), "allowed");
  assert.equal(decideWith("persistentvolume", { onlyByKind: true, namespace: null }), "volumes");
});
