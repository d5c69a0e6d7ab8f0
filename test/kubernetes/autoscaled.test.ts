// Tests how an autoscaler's scaling is told from somebody's.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { type Autoscalers, findScaler, type Scaler, type Scaling } from "../../src/kubernetes/autoscaled.ts";

const stamp = (second: number): string => new Date(second * 1_000).toISOString();
const scaleTargetRef = { kind: "Deployment", name: "api" };
const scaling: Scaling = { ...scaleTargetRef, from: 2, to: 4, by: null, notBefore: 100_000, notAfter: 105_000 };

const hpa = (current: number, desired: number, scaledAt: number, metadata: JsonObject = {}, name = "api") => ({
  horizontal: [
    {
      metadata: { name: "hpa", ...metadata },
      spec: { scaleTargetRef: { ...scaleTargetRef, name }, minReplicas: 2, maxReplicas: 9 },
      status: { currentReplicas: current, desiredReplicas: desired, lastScaleTime: stamp(scaledAt) },
    },
  ],
});
const told = (...steps: readonly (readonly [size: number, at: number])[]) => ({
  rescales: steps.map(([size, at]) => ({
    involvedObject: { name: "hpa" },
    message: `New size: ${size}; reason: cpu`,
    lastTimestamp: stamp(at),
  })),
});
const keda = (spec: JsonObject, holds = "", annotations: JsonObject = {}) => ({
  scaledObjects: [
    {
      metadata: { annotations },
      spec: { scaleTargetRef: { name: "api" }, ...spec },
      status: { conditions: [{ type: holds, status: "True" }] },
    },
  ],
});
const runBy = { managedFields: [{ manager: "hyperkube", subresource: "status" }] };
const ofKeda = { ownerReferences: [{ kind: "ScaledObject" }] };

const cases: readonly (readonly [string, Partial<Scaling>, Partial<Autoscalers>, Scaler])[] = [
  ["the HPA has scaled to these replicas", {}, hpa(2, 4, 104), "autoscaler"],
  ["there is no autoscaler", {}, {}, "somebody"],
  ["the HPA is another workload's", {}, hpa(2, 4, 104, {}, "web"), "somebody"],
  ["the HPA only accepts the replicas", {}, hpa(4, 4, 10), "somebody"],
  ["the HPA has seen them, and wants others", {}, hpa(4, 2, 10), "somebody"],
  ["the HPA has not seen them yet", {}, hpa(2, 2, 10), "unsure"],
  ["the HPA scaled to another size just before", {}, { ...hpa(4, 4, 101), ...told([3, 101]) }, "somebody"],
  ["the HPA has scaled again since", {}, { ...hpa(4, 8, 120), ...told([4, 104], [8, 120]) }, "autoscaler"],
  ["the HPA has only corrected it since", {}, { ...hpa(4, 2, 120), ...told([2, 120]) }, "somebody"],
  ["the HPA has brought it back into its bounds", { to: 20 }, hpa(20, 9, 120), "somebody"],
  ["kubectl is named, beside an HPA that has just scaled", { by: "kubectl" }, hpa(2, 4, 104, runBy), "somebody"],
  ["the HPA's controller has a name of its own", { by: "hyperkube" }, hpa(2, 4, 104, runBy), "autoscaler"],
  ["a scaling to 0 under an HPA", { to: 0 }, hpa(0, 0, 10), "somebody"],
  ["KEDA idles it", { to: 0 }, keda({}), "autoscaler"],
  ["a scaling to 0 while KEDA has work", { to: 0 }, keda({}, "Active"), "somebody"],
  ["a scaling to 0 below KEDA's minimum", { to: 0 }, keda({ minReplicaCount: 2 }), "somebody"],
  ["KEDA idles it below its minimum", { to: 0 }, keda({ minReplicaCount: 2, idleReplicaCount: 0 }), "autoscaler"],
  ["KEDA wakes it", { from: 0, to: 1 }, keda({}, "Active"), "autoscaler"],
  ["a scaling down to what KEDA wakes it with", { from: 5, to: 1 }, keda({}, "Active"), "somebody"],
  ["KEDA falls back", {}, keda({ fallback: { replicas: 4 } }, "Fallback"), "autoscaler"],
  ["KEDA pauses it at these replicas", {}, keda({}, "", { "autoscaling.keda.sh/paused-replicas": "4" }), "autoscaler"],
  [
    "a scaling to 0 while KEDA is paused",
    { to: 0 },
    keda({}, "", { "autoscaling.keda.sh/paused": "true" }),
    "somebody",
  ],
  ["only the HPA tells of KEDA", { to: 0 }, hpa(0, 0, 10, ofKeda), "autoscaler"],
];

test("Guarantee (execution): An autoscaler's scaling is nobody's change, and a person's beside it stays theirs", () => {
  const none = { horizontal: [], scaledObjects: [], rescales: [] };
  for (const [name, how, found, expected] of cases)
    assert.equal(findScaler({ ...scaling, ...how }, { ...none, ...found }), expected, name);
});
