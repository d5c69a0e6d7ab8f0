// Tests that everything sent to an external system appears on the approval card and in the plan's digest.

import assert from "node:assert/strict";
import { test } from "node:test";
import { changeDisplay } from "../../src/changes/display/index.ts";
import { systemKey } from "../../src/changes/effect.ts";
import { planParts } from "../../src/changes/render/request.ts";
import { changeView } from "../../src/changes/view.ts";
import type { Digest } from "../../src/core/json/digest.ts";
import { membershipChange } from "../../src/core/records/membership.ts";
import type { EffectChange, Plan } from "../../src/core/records/plan.ts";
import { planChanges } from "../../src/dispatch/plan/drift.ts";
import { planDigest } from "../../src/dispatch/plan/plan-digest.ts";
import { fromStoredPlan, toStoredPlan } from "../../src/store/stored-plan.ts";

const silence: EffectChange = {
  kind: "effect",
  system: "alertmanager",
  effect: "silence",
  on: "service=checkout",
  input: { until: "18:00", comment: "a release\u202e" },
  before: { until: "17:00", by: "dev" },
};

const planOf = (...changes: readonly EffectChange[]): Plan => ({
  verb: "silence",
  schema: 1,
  title: "Silence checkout",
  changes,
  goals: [{ kind: "effect", change: 0 }],
  undo: { kind: "none", because: "it ends" },
  risks: [],
  observations: [],
  notes: [],
  verifyWithinMs: 1,
  followUp: null,
  digest: "sha256:00" as Digest,
});

const identities = new Map([[systemKey("alertmanager"), "https://alerts.example"]]);
const digestOf = (change: EffectChange, of = identities): string => planDigest(planOf(change), "key", of);

test("the card has every value that is sent, what it was, and unseen characters as escapes", () => {
  assert.deepEqual(planParts(planOf(silence))[0], {
    kind: "code",
    text: [
      "+ silence of service=checkout on alertmanager",
      "  until: 17:00 → 18:00",
      "  comment: a release\\u202E",
      "  by is dev",
    ].join("\n"),
  });
});

test("the diff and the command line have it too", () => {
  const view = changeDisplay(silence);
  assert.match(view.diff(), /-until: .?17:00.?\n[\s\S]*\+until: .?18:00/);
  assert.match(view.text(), /silence of service=checkout on alertmanager\n {2}until: 17:00 → 18:00/);
});

test("the policy is asked about the system in each cluster that it is about, and in one that may be any where none is known", () => {
  const environmentOf = (name: string) => `${name}s`;
  const what = { namespace: null, kind: "silence", name: "service=checkout" };
  const place = { ...what, labels: {}, labelsKnown: false, system: "alertmanager" };
  const { places } = changeView({ ...silence, system: "alertmanager/edge" });
  assert.deepEqual(places({ environmentOf, clustersOf: () => ["shop"] }), [
    { ...place, cluster: "shop", environment: "shops" },
  ]);
  assert.deepEqual(places({ environmentOf, clustersOf: () => [] }), [{ ...place, cluster: "", environment: "" }]);
});

test("whatever is sent, what it was and the system's address are approved", () => {
  const digest = digestOf(silence);
  assert.notEqual(digestOf({ ...silence, input: { ...silence.input, until: "19:00" } }), digest);
  assert.notEqual(digestOf({ ...silence, before: null }), digest);
  assert.notEqual(digestOf({ ...silence, on: "service=search" }), digest);
  assert.notEqual(digestOf(silence, new Map([[systemKey("alertmanager"), "https://other.example"]])), digest);
});

test("what works on the same thing in a system goes in turn, whatever it does to it", () => {
  const lockOf = (change: Partial<EffectChange>): string => changeView({ ...silence, ...change }).lock;
  assert.equal(lockOf({ effect: "expiry" }), lockOf({}));
  assert.notEqual(lockOf({ on: "service=search" }), lockOf({}));
  assert.notEqual(lockOf({ system: "other" }), lockOf({}));
});

test("those who voted are told what became otherwise", () => {
  const later = { ...silence, input: { ...silence.input, until: "19:00" } };
  assert.deepEqual(planChanges(planOf(silence), planOf(later)), [
    "silence of service=checkout on alertmanager until: 17:00 → 19:00",
  ]);
});

test("a membership is stored as the release stored it, and read like every other effect", () => {
  const member = { id: "42", name: "dev" };
  const held = { target: "github", role: "reviewers", member };
  const plan = planOf(membershipChange(held, { before: false, after: true }));
  const stored = toStoredPlan(plan);
  assert.deepEqual(stored.changes, [{ kind: "membership", ...held, before: false, after: true }]);
  assert.deepEqual(stored.goals, [{ kind: "membership", ...held, isMember: true }]);
  assert.deepEqual(fromStoredPlan(stored), plan);
});
