// Tests when a render proves that a source no longer has a release that was rolled back.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { mayHaveRelease } from "../../src/kubernetes/gitops/bad-release.ts";

const workload = (app: JsonObject, ...others: readonly JsonObject[]): JsonObject => ({
  spec: { template: { spec: { containers: [{ name: "app", image: "app:1", ...app }, ...others] } } },
});
const [v1, v2, v3] = [workload({}), workload({ image: "app:2" }), workload({ image: "app:3" })];
const env = [{ name: "MODE", value: "fast" }];
const proxy = { name: "proxy", image: "proxy:1" };
const withProxy = workload({}, { ...proxy, imagePullPolicy: "IfNotPresent" });

const cases: readonly (readonly [string, boolean, { good: JsonObject; bad: JsonObject; source: JsonObject }])[] = [
  ["the same image", true, { good: v1, bad: v2, source: v2 }],
  ["a revert", false, { good: v1, bad: v2, source: v1 }],
  ["a newer image", false, { good: v1, bad: v2, source: v3 }],
  [
    "a newer image, and its variable",
    true,
    { good: v1, bad: workload({ image: "app:2", env }), source: workload({ image: "app:3", env }) },
  ],
  ["a variable that is still missing", true, { good: workload({ env }), bad: v1, source: v3 }],
  ["a variable that is back", false, { good: workload({ env }), bad: v1, source: workload({ env }) }],
  ["its sidecar, without the defaults", true, { good: v1, bad: withProxy, source: workload({}, proxy) }],
  ["no sidecar any more", false, { good: v1, bad: withProxy, source: v1 }],
  ["a release that changed no field of the pods", true, { good: v1, bad: v1, source: v3 }],
];

for (const [name, expected, { source, ...release }] of cases)
  test(`a source with ${name} ${expected ? "may have" : "does not have"} the bad release`, () => {
    assert.equal(mayHaveRelease(source, release), expected);
  });
