// Tests which removals of a finalizer need a rule that names the risk, and which rules hold for the others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { dropsOnlyOwnFinalizers } from "../../../src/approvals/risks/finalizers.ts";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import { applyPatch, mergePatch } from "../../../src/changes/drafts/change.ts";
import { riskFields } from "../../../src/dispatch/plan/risk-kinds.ts";
import { stepQuestions } from "../../../src/dispatch/plan/step-questions.ts";
import { liveChange } from "../../../src/features/git/plan/objects.ts";
import { loadRules, outcome, questionFor, twoApprovals } from "../yaml-policy.ts";
import { change } from "./make.ts";

const own = "shop.example/hold";
const configMap = { apiVersion: "v1", kind: "ConfigMap" };
const deleting = { deletionTimestamp: "2026-11-18T12:00:00Z" };

function dropping(finalizers, { type = configMap, metadata = {}, contentType = applyPatch, specs = [{}, {}] } = {}) {
  const before = { ...type, metadata: { ...metadata, finalizers }, spec: specs[0] };
  const dropped = change(before, { ...type, metadata, spec: specs[1] });
  return { ...dropped, call: { ...dropped.call, contentType } };
}

function decide(changes, rules = [twoApprovals], verb = "restart") {
  const config = loadRules(rules);
  const question = { ...questionFor(config, "restart shop/cart"), verb, ...riskFields(riskFactsOf(changes)) };
  assert.ok(question.risks.includes("finalizer-removal"));
  return decidePolicy(config.policy, question);
}

function needsNamedRule(...changes): boolean {
  const decision = decide(changes);
  return decision.kind === "deny" && decision.reason.includes("risks: finalizer-removal");
}

test("a general rule permits a manifest to drop a company's finalizer", () => {
  for (const name of [own, "shop/hold", "hold.shop.example", "notkubernetes.io/hold"])
    assert.equal(outcome(decide([dropping([name])])), "2 of platform", name);
  const type = { apiVersion: "cert-manager.io/v1", kind: "Certificate" };
  assert.equal(outcome(decide([dropping([own], { type })])), "2 of platform");
});

test("Guarantee (policy): A finalizer of Kubernetes or of a known controller needs a rule that names the risk", () => {
  for (const name of [
    "kubernetes.io/pvc-protection",
    "snapshot.storage.kubernetes.io/pvc-as-source-protection",
    "service.kubernetes.io/load-balancer-cleanup",
    "resources-finalizer.argocd.argoproj.io/background",
    "finalizers.fluxcd.io",
    "finalizer.managedresource.crossplane.io",
    "finalizers.s3.services.k8s.aws/Bucket",
    "foregroundDeletion",
    "orphan",
  ])
    assert.ok(needsNamedRule(dropping([own, name])), name);
});

test("Guarantee (policy): Any finalizer of an object that holds data or is being deleted needs a rule that names the risk", () => {
  for (const [apiVersion, kind] of [
    ["v1", "PersistentVolumeClaim"],
    ["v1", "PersistentVolume"],
    ["v1", "Namespace"],
    ["snapshot.storage.k8s.io/v1", "VolumeSnapshot"],
    ["postgresql.cnpg.io/v1", "Cluster"],
    ["velero.io/v1", "BackupRepository"],
    ["longhorn.io/v1beta2", "Volume"],
    ["db.shop.example/v1", "Database"],
  ])
    assert.ok(needsNamedRule(dropping([own], { type: { apiVersion, kind } })), kind);
  assert.ok(needsNamedRule(dropping([own], { metadata: deleting })));
});

test("an own finalizer covers no other removal in the same plan", () => {
  assert.ok(needsNamedRule(dropping([own]), dropping([own], { metadata: { name: "other", ...deleting } })));

  const specs = [[own], []].map((finalizers) => ({ template: { ...configMap, metadata: { finalizers } } }));
  assert.ok(
    needsNamedRule(dropping([own], { type: { apiVersion: "argoproj.io/v1alpha1", kind: "ApplicationSet" }, specs })),
  );
});

test("a patch needs the named rule, also through Git", () => {
  assert.ok(needsNamedRule(dropping([own], { contentType: mergePatch })));
  assert.match(decide([dropping([own])], [twoApprovals], "patch").reason, /risks: finalizer-removal/);
});

test("a commit drops its own finalizer only from an object that stays", async () => {
  const manifest = (metadata) => ({ ...configMap, metadata: { name: "flags", namespace: "shop", ...metadata } });
  const commitTo = (live) => {
    const cluster = {
      info: { name: "production" },
      kindOfManifest: async () => dropping([]).object.kind,
      read: async () => manifest(live),
      preview: async () => null,
    };
    return liveChange(cluster, { before: manifest({ finalizers: [own] }), after: manifest({}) });
  };
  assert.ok(!needsNamedRule(await commitTo({ finalizers: [own] })));
  assert.ok(needsNamedRule(await commitTo({ finalizers: [own], ...deleting })));
});

test("the start of a runbook needs the named rule if one of its steps does", () => {
  const step = (one) => ({
    asks: { verb: "apply", verbKind: "change", args: {}, places: [], ...riskFields(riskFactsOf([one])) },
  });
  const start = (...changes) =>
    stepQuestions({ runbook: { name: "tidy" }, repeat: null, steps: changes.map(step) }).at(-1);
  assert.equal(start(dropping([own])).onlyOwnFinalizers, true);
  assert.equal(start(dropping([own]), dropping(["orphan"])).onlyOwnFinalizers, false);
});

test("Guarantee (policy): A rule about finalizers holds for a manifest's own, and only a rule that names the risk replaces it", () => {
  const exception = (when) =>
    `{ name: cart, when: { actions: change, ${when} }, allow: true, replaces: [production, strict] }`;
  const decideWith = (...rules) => outcome(decide([dropping([own])], [twoApprovals, ...rules]));

  for (const when of [
    "risks: finalizer-removal",
    "newRisks: finalizer-removal",
    "newRisksExcept: scale-down",
    `if: '"finalizer-removal" in risks'`,
  ]) {
    const denial = `{ name: strict, when: { namespaces: shop, ${when} }, deny: Never. }`;
    assert.equal(decideWith(denial), "strict", when);
    assert.equal(decideWith(denial, exception("names: cart")), "strict", when);
    assert.equal(decideWith(denial, exception("risks: finalizer-removal")), "allowed", when);
  }

  const stricter = "{ name: strict, when: { risks: finalizer-removal }, approvals: { count: 1, from: platform } }";
  assert.equal(decideWith(stricter, exception("names: cart")), "1 of platform");
  assert.equal(
    decideWith("{ name: strict, when: { verbs: restart }, deny: No. }", exception("names: cart")),
    "allowed",
  );
});

test("where no finalizer is removed, any exception replaces a rule that also lists that risk", () => {
  const config = loadRules([
    "{ name: strict, when: { risks: [finalizer-removal, scale-down] }, deny: Never. }",
    "{ name: cart, when: { actions: change, names: cart }, allow: true, replaces: strict }",
  ]);
  const decideFor = (name) =>
    outcome(decidePolicy(config.policy, questionFor(config, `restart shop/${name}`, { risks: ["scale-down"] })));
  assert.equal(decideFor("cart"), "allowed");
  assert.equal(decideFor("mail"), "strict");
});

test("a manifest that removes no finalizer does not count as dropping its own", () => {
  assert.equal(dropsOnlyOwnFinalizers(dropping([own])), true);
  assert.equal(dropsOnlyOwnFinalizers(dropping([])), false);
});
