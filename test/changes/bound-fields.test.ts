// Tests that an approval also covers what the approved call will trigger.
import assert from "node:assert/strict";
import { test } from "node:test";
import { boundDifferences, withApprovedBinding } from "../../src/changes/bound-fields.ts";
import { patchChange, withBoundFields } from "../../src/changes/drafts/change.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { ObjectRef } from "../../src/core/kube/kube.ts";
import { type Change, objectChanges } from "../../src/core/records/plan.ts";
import { hasSameMeaning } from "../../src/dispatch/execute/write-change.ts";
import { planDigest } from "../../src/dispatch/plan/plan-digest.ts";

const kind = { group: "argoproj.io", version: "v1alpha1", kind: "Application", singular: "application" };
const ref = { cluster: "production", kind, namespace: "argocd", name: "site", uid: "1" } as ObjectRef;
const unbound = (source: JsonObject, info = "") => patchChange({ ref, object: { spec: { source, info } } }, {});
const bound = (source: JsonObject, info = "") => withBoundFields(unbound(source, info), "spec.source");
const previewed = (change: Change) => objectChanges([change]).map((one) => ({ ...one, after: one.before }));
const digest = (change: Change) =>
  planDigest(
    { verb: "sync", schema: 1, changes: previewed(change), goals: [], risks: [], followUp: null },
    "key",
    new Map([["production", "uid"]]),
  );
const [eu, us] = [{ path: "eu" }, { path: "us" }];

test("a bound field is in the digest, and is compared again after a conflict", () => {
  assert.equal(digest(bound(eu)), digest(bound(eu, "other")));
  assert.notEqual(digest(bound(eu)), digest(withApprovedBinding(bound(us), [bound(eu)])));
  const [approved, again] = [bound(eu), bound(us)].flatMap(previewed);
  assert.ok(approved && again && !hasSameMeaning(approved, again));
});

test("Guarantee (delivery): A request stored by an earlier release of the bot keeps its approvals as long as its effect is unchanged", () => {
  const stored = unbound(eu);
  assert.equal(digest(withApprovedBinding(bound(eu, "other"), [stored])), digest(stored));
  assert.notEqual(digest(withApprovedBinding(bound(us), [stored])), digest(stored));
});

test("a difference is named, but no value that may be a password", () => {
  const source = (path: string, word: string) => ({
    path,
    repoURL: `https://${word}@git.example`,
    helm: { parameters: [{ name: "password", value: word }], valuesObject: { path: word } },
  });
  assert.deepEqual(boundDifferences(unbound(source("eu", "hunter2")), bound(source("us", "hunter3"))), [
    "spec.source.helm.parameters[0].value changed",
    "spec.source.helm.valuesObject.path changed",
    "spec.source.path: eu → us",
    "spec.source.repoURL changed",
  ]);
});
