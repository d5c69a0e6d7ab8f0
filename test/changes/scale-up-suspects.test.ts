// Tests when a scale before a release is cleared of the failure of that release's pods.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findSuspects } from "../../src/changes/history/suspects.ts";
import type { HarmOnset, Write } from "../../src/core/records/workload-history.ts";
import { hourMs, minuteMs } from "../../src/core/time/duration.ts";

const object = { kind: "Deployment", namespace: "shop", name: "web" };
const inMinute = (minute: number) => ({ at: minute * minuteMs, endedAt: minute * minuteMs });

const scale: Write = { ...inMinute(1), object, fields: ["spec.replicas"], effect: "at-once" };
const scaleUp: Write = { ...scale, addsReplicas: true };
const release: Write = { ...inMinute(3), object, fields: ["spec.template"], effect: "template" };

const failedAt = 8 * minuteMs;
const harm: HarmOnset = { kind: "pods", podAt: release.at, from: failedAt, by: failedAt, seenAt: failedAt };

test("added replicas that ran well for two minutes before a release are cleared", () => {
  assert.deepEqual(findSuspects([scaleUp, release], harm, hourMs), [release]);
});

test("a scale after the failure is no cause", () => {
  assert.deepEqual(findSuspects([release, { ...scale, ...inMinute(9) }], harm, hourMs), [release]);
});

for (const [what, write] of [
  ["may have removed replicas", scale],
  ["came a minute before the release", { ...scaleUp, ...inMinute(2) }],
  ["also changed the template", { ...scaleUp, effect: "template" }],
] as const)
  test(`a scale that ${what} stays a possible cause`, () => {
    assert.deepEqual(findSuspects([write, release], harm, hourMs), [write, release]);
  });
