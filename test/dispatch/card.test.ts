// Tests that the approval card shows the change and its new risks, and leaves the details to the form.
import assert from "node:assert/strict";
import { test } from "node:test";
import { riskFactsOf } from "../../src/approvals/risks/risks.ts";
import { planParts } from "../../src/changes/render/request.ts";
import { requestCard } from "../../src/dispatch/render/card.ts";
import { pending } from "../approvals/fixtures.ts";
import { change, type Manifest, podSpec } from "../approvals/risks/make.ts";

const image = (tag: string, context: object) =>
  podSpec({}, { name: "it", image: `registry.example/shop/it:${tag}` }, context);
const daemonSet = (tag: string, annotations = {}, context: object = { privileged: true }): Manifest => ({
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: "it", annotations },
  spec: { template: { spec: image(tag, context) } },
});
const shown = (before: Manifest | null, after: Manifest) => {
  const changes = [change(before, after)];
  const request = pending();
  const plan = { ...request.plan, changes, risks: riskFactsOf(changes), notes: ["Only the template goes back."] };
  const standing = { missing: "1 approval from platform (Ben)", eligible: [], because: "" };
  const card = requestCard({ request: { ...request, plan }, standing, progress: null, undoCommand: null });
  return { card: JSON.stringify(card.parts), form: JSON.stringify(planParts(plan)), summary: card.summary };
};

test("a known risk is one folded line on the card, and whole in the form", () => {
  const asRoot = { runAsNonRoot: false };
  const { card, form } = shown(daemonSet("v2", {}, asRoot), daemonSet("v1", {}, asRoot));
  assert.match(card, /Waiting for 1 approval from platform \(Ben\)\./);
  assert.match(card, /"image: it:v2 → v1"/);
  assert.match(card, /2 known risks stay as they are: pod-baseline, mutable-tag/);
  assert.doesNotMatch(card, /runAsNonRoot|uid|sha256|spec\.template|Only the template/);
  assert.match(form, /pod-baseline.*Only the template goes back/);
  assert.match(form, /spec\.template\.spec\.containers\[it\]\.image: registry\.example\/shop\/it:v2/);
});

test("a risk that the change brings stands on the card, before what changes", () => {
  const { card } = shown(null, daemonSet("v1"));
  assert.match(card, /pod-privileged.*container it is privileged.*\+ create/);
  assert.doesNotMatch(card, /known risk/);
});

test("kubectl's own notes are no difference that an approver decides about", () => {
  const note = { "kubernetes.io/change-cause": "release v1" };
  const { card, form } = shown(daemonSet("v2"), daemonSet("v1", note));
  assert.doesNotMatch(card, /change-cause/);
  assert.match(form, /change-cause/);
});

test("a phone shows what is asked first, and the request's id last", () => {
  assert.equal(shown(null, daemonSet("v1")).summary, "one waits to be approved (r-4k7m2qx)");
});
