// Tests that a policy can match either the risks that a change adds or those that already existed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import type { RiskKind } from "../../../src/core/policy/risk.ts";
import { planScope } from "../../../src/dispatch/plan/question.ts";
import { makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "../make.ts";
import { change, digest, type Manifest, podSpec } from "./make.ts";

const privileged = podSpec({ hostNetwork: true }, {}, { privileged: true });
const daemonSet = (spec: object, labels: object = {}): Manifest => ({
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: "it" },
  spec: { template: { metadata: { labels }, spec } },
});
const known = (before: Manifest | null, after: Manifest): readonly RiskKind[] =>
  riskFactsOf([change(before, after)]).flatMap(({ kind, isKnown }) => (isKnown === true ? [kind] : []));

const risksOf = (before: Manifest | null, after: Manifest) => {
  const changes = [change(before, after)];
  const { risks, newRisks } = planScope(
    { changes, risks: riskFactsOf(changes) },
    { environmentOf: () => "production", clustersOf: () => [] },
  );
  return { risks, ...(newRisks === undefined ? {} : { newRisks }) };
};
const allow = makeRule("all", {}, { kind: "allow" });
const security = { kind: "approvals", requirement: makeRequirement(votes(1, "security")) } as const;
const asks = (match: Parameters<typeof makeRule>[1], risks: ReturnType<typeof risksOf>) =>
  decidePolicy(makePolicy([allow, makeRule("security", match, security)]), makeQuestion(risks)).kind;

const relabelled = [daemonSet(privileged), daemonSet(privileged, { team: "edge" })] as const;

test("an old privileged DaemonSet whose label changes asks security by `risks`, and not by `newRisks`", () => {
  const risks = risksOf(...relabelled);
  assert.deepEqual(known(...relabelled), ["pod-privileged", "host-namespace"]);
  assert.equal(asks({ risks: ["pod-privileged"] }, risks), "approvals");
  assert.equal(asks({ newRisks: ["pod-privileged"] }, risks), "allow");
  assert.equal(asks({ newRisks: ["all-pods-restart"] }, risks), "approvals", "that every pod is replaced is new");
});

test("what a change brings asks by both keys: a first privileged container, one more, and a new object", () => {
  const more = podSpec({ hostNetwork: true, initContainers: [{ name: "i", securityContext: { privileged: true } }] });
  for (const before of [daemonSet(podSpec()), daemonSet(more), null]) {
    const risks = risksOf(before, daemonSet(privileged));
    for (const key of ["risks", "newRisks"]) assert.equal(asks({ [key]: ["pod-privileged"] }, risks), "approvals");
  }
});

test("other code in a privileged pod is a new risk, for the same reasons", () => {
  const runs = (container: object) => daemonSet(podSpec({ hostNetwork: true }, container, { privileged: true }));
  assert.deepEqual(known(runs({ image: "agent:v1" }), runs({ image: "other:v1" })), ["mutable-tag"]);
});

test("so is code that comes by a hook, a probe, a directory or a volume, but not a probe's timing", () => {
  const exec = { command: ["true"] };
  const volumes = (name: string) => [{ name: "scripts", configMap: { name } }];
  const runs = (container: object, scripts = "ours") =>
    daemonSet(podSpec({ volumes: volumes(scripts) }, { livenessProbe: { exec }, ...container }, { privileged: true }));
  for (const after of [
    runs({ lifecycle: { postStart: { exec } } }),
    runs({ startupProbe: { exec } }),
    runs({ readinessProbe: { exec } }),
    runs({ livenessProbe: { exec: { command: ["other"] } } }),
    runs({ workingDir: "/scripts" }),
    runs({}, "theirs"),
  ])
    assert.equal(asks({ newRisks: ["pod-privileged"] }, risksOf(runs({}), after)), "approvals", JSON.stringify(after));
  assert.deepEqual(known(runs({}), runs({ livenessProbe: { exec, periodSeconds: 5 } })), ["pod-privileged"]);
});

test("another version of an image is no new risk; a first tag, and a first :latest, are", () => {
  const image = (name: string) => daemonSet(podSpec({}, { image: name }));
  assert.deepEqual(known(image("app:v1"), image("app:v2")), ["mutable-tag"]);
  assert.deepEqual(known(image(`app${digest}`), image("app:v2")), []);
  assert.deepEqual(known(image("app:v1"), image("app:latest")), []);
});

test("a question that was recorded without `newRisks` is taken to bring all of its risks", () => {
  assert.equal(asks({ newRisks: ["pod-privileged"] }, { risks: ["pod-privileged"] }), "approvals");
});
