// Tests which failing pods count as those of an unchanged workload.
import assert from "node:assert/strict";
import { test } from "node:test";
import { areNeighboursFailing } from "../../../src/dispatch/after-change/neighbours.ts";

const startedAt = Date.parse("2026-03-02T10:00:00Z");
const moment = { startedAt, now: startedAt + 60_000 };
const deployment = (name, namespace = "shop") => ({ cluster: "prod", namespace, name, kind: { kind: "Deployment" } });

const crashing = {
  kind: "Pod",
  metadata: {
    name: "worker-abc-1",
    creationTimestamp: "2026-03-02T09:00:00Z",
    labels: { "pod-template-hash": "abc" },
    ownerReferences: [{ kind: "ReplicaSet", name: "worker-abc", controller: true }],
  },
  spec: { containers: [{ name: "app" }] },
  status: {
    phase: "Running",
    conditions: [{ type: "Ready", status: "False", lastTransitionTime: "2026-03-02T10:00:10Z" }],
    containerStatuses: [
      {
        name: "app",
        ready: false,
        restartCount: 3,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: { terminated: { exitCode: 1, reason: "Error", finishedAt: "2026-03-02T10:00:50Z" } },
      },
    ],
  },
};
const cluster = { kindOf: async () => ({ resource: "pods" }), list: async () => ({ items: [crashing] }) };
const fails = (...changed) => areNeighboursFailing(cluster, { object: deployment("web"), changed }, moment);

test("a workload that the same request has changed is no unchanged neighbour", async () => {
  assert.equal(await fails(), true);
  assert.equal(await fails(deployment("worker", "bank")), true);
  assert.equal(await fails(deployment("worker")), false);
});
