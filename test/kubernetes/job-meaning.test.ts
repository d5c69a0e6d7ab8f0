// Tests that a Job's own uid in its labels and selector is ignored in comparisons, since each dry run changes it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { normalizeObject } from "../../src/kubernetes/normalise.ts";

const job = (uid: string, label = uid) => {
  const labels = { "controller-uid": label, "batch.kubernetes.io/controller-uid": label, app: "load" };
  const selector = { matchLabels: { "batch.kubernetes.io/controller-uid": label } };
  return {
    kind: "Job",
    metadata: { name: "load", uid, labels },
    spec: { selector, template: { metadata: { labels } } },
  };
};

test("two dry runs of a Job mean the same; a selector by another Job's uid is told", () => {
  assert.deepEqual(normalizeObject(job("u1")), normalizeObject(job("u2")));
  assert.deepEqual(normalizeObject(normalizeObject(job("u1"))), normalizeObject(job("u1")));
  assert.notDeepEqual(normalizeObject(job("u1", "u9")), normalizeObject(job("u1")));
});
