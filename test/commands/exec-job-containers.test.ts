// Tests what the card of a command in a Job says about the other containers of its pod.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeJobPod } from "../../src/commands/exec/job-spec.ts";

const linesFor = (spec, container) =>
  describeJobPod({ template: { spec }, container, claimTemplates: [], singleNodeClaims: [], hasSidecars: true });

test("the card names each other container once, by what happens to it", () => {
  const spec = {
    initContainers: [{ name: "migrate" }, { name: "mesh", restartPolicy: "Always" }],
    containers: [{ name: "app" }, { name: "proxy" }, { name: "tools" }],
  };
  assert.deepEqual(linesFor(spec, "tools"), [
    "Init containers that run again first: migrate",
    "Containers that run beside it until it ends: mesh, proxy",
    "It may start before these are ready: mesh, proxy",
    "Containers that are left out: app",
  ]);
});

test("the card says nothing about a pod with one container and no volumes", () => {
  assert.deepEqual(linesFor({ containers: [{ name: "app" }] }, "app"), []);
});
