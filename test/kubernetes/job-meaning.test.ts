// Tests that a Job's own uid in its labels and selector is ignored in comparisons, since each dry run changes it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { meaningOf } from "../../src/kubernetes/normalise.ts";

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
  assert.deepEqual(meaningOf(job("u1")), meaningOf(job("u2")));
  assert.deepEqual(meaningOf(meaningOf(job("u1"))), meaningOf(job("u1")));
  assert.notDeepEqual(meaningOf(job("u1", "u9")), meaningOf(job("u1")));
});
