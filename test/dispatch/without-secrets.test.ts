// Tests what is redacted in a plan's objects, and that stored digests and the undo stay unchanged.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { ObjectRef } from "../../src/core/kube/kube.ts";
import type { Clusters } from "../../src/core/ports/clusters.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import { displayedChange, type Plan } from "../../src/core/records/plan.ts";
import { hasSecretInput } from "../../src/core/records/secret-input.ts";
import { planDrift } from "../../src/dispatch/plan/drift.ts";
import { withoutSecrets } from "../../src/dispatch/plan/without-secrets.ts";
import { knownSecrets } from "../../src/kubernetes/redact-known.ts";
import { checkout } from "../support/scripted-adapter.ts";

const { hide } = knownSecrets(Buffer.alloc(32, 1));
const clusters = { get: () => ({ hide }) } as unknown as Clusters;
const copyOf = (kind: string) => JSON.stringify({ apiVersion: "v1", kind, data: { password: "bWVsb24tamFtLTEy" } });
const object = (copy: string, replicas = 1): JsonObject => ({
  metadata: { annotations: { copy } },
  spec: { replicas },
});

function planOf(before: JsonObject, ref: ObjectRef = checkout): Plan {
  const change = { kind: "object", object: ref, operation: "update", before, after: before };
  return { changes: [change], undo: { kind: "none" }, digest: "sha256:as-it-was" } as unknown as Plan;
}
const shownChange = (plan: Plan) => plan.changes[0] as PreviewedChange;

test("what is compared at the execution stays whole, and only what is shown is hidden", () => {
  const plan = withoutSecrets(planOf(object(copyOf("Secret"))), clusters);
  const change = shownChange(plan);
  assert.deepEqual([plan.digest, change.before], ["sha256:as-it-was", object(copyOf("Secret"))]);
  assert.match(JSON.stringify(displayedChange(change)), /"copy":"\*\*\* \([0-9a-f]{12}\)"/);
});

test("a plan without anything to hide is the same plan", () => {
  const plan = planOf(object("a note"));
  assert.equal(withoutSecrets(plan, clusters), plan);
});

test("a copy of an ordinary manifest is hidden, but such a plan can still be taken back", () => {
  const plan = withoutSecrets(planOf(object(copyOf("ConfigMap"))), clusters);
  assert.notEqual(displayedChange(shownChange(plan)), shownChange(plan));
  assert.equal(hasSecretInput(plan), false);
});

test("a command that writes a copy of a Secret counts as secret", () => {
  const plan = planOf(object("a note"));
  const changes = [{ ...shownChange(plan), after: object(copyOf("Secret")) }];
  assert.equal(hasSecretInput(withoutSecrets({ ...plan, changes }, clusters)), true);
});

test("what drifts beside a plan is recorded without the values, also of a plan that was stored before they were hidden", () => {
  const stored = planOf(object(copyOf("Secret")));
  const again = withoutSecrets(planOf(object(copyOf("Secret").replace("bWVs", "bGVt"), 2)), clusters);
  const lines = planDrift(stored, again).join("\n");
  assert.ok(lines.includes("annotations.copy changed") && !lines.includes("tamFtLTEy"), lines);
});
