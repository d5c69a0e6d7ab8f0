// Tests which pods, and the pods of which templates, a Service selects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { podName, selects, selectsTemplate } from "../../src/kubernetes/relations/service-pods.ts";

const pod = { metadata: { labels: { app: "db" } } };

for (const [what, selector, expected] of [
  ["a Service selects the pods with its labels", { app: "db" }, true],
  ["a Service selects no pod with other labels", { app: "web" }, false],
  ["a Service without a selector selects no pod", {}, false],
] as const)
  test(what, () => {
    assert.equal(selects({ spec: { selector } }, pod), expected);
    assert.equal(selectsTemplate({ spec: { selector } }, pod, "db"), expected);
  });

test("a template fits any hash, and only the names of its own pods", () => {
  const fits = (selector) => selectsTemplate({ spec: { selector } }, pod, "db");
  assert.equal(fits({ app: "db", "controller-revision-hash": "5d8f" }), true);
  assert.equal(fits({ [podName]: "db-0" }), true);
  assert.equal(fits({ [podName]: "db-replica-0" }), false);
});
