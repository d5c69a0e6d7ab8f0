// Tests comparing versions across clusters and over time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareVersions, movedVersions, runningVersions } from "../../src/kubernetes/versions.ts";

const running = (...rows: string[]) =>
  rows.map((row) => {
    const [cluster = "", what = "", version = ""] = row.split("|");
    return { cluster, what, version };
  });

test("differences come first, Kubernetes before workloads, and a mirror is no difference", () => {
  const all = compareVersions(
    running(
      "eu|a/api|eu.example/api:1",
      "us|a/api|us.example/api:1",
      "eu|b/web|web:1",
      "us|b/web|web:2",
      "eu|control plane|v1.34.1",
      "eu|nodes|v1.33.0",
      "eu|nodes|v1.33.0",
    ),
  );
  assert.deepEqual(
    all.map(({ what, differs, where }) => [what, differs, ...where.map((one) => `${one.version} ${one.clusters}`)]),
    [
      ["nodes", true, "v1.33.0 (2) eu"],
      ["b/web", true, "web:1 eu", "web:2 us"],
      ["control plane", false, "v1.34.1 eu"],
      ["a/api", false, "api:1 eu,us"],
    ],
  );
});

test("half a rollout does not pass for the new version", () => {
  const web = {
    spec: { template: { spec: { containers: [{ name: "web", image: "web:2" }] } } },
    status: { replicas: 3, updatedReplicas: 1 },
  };
  assert.deepEqual(compareVersions(runningVersions("eu", "a/web", web)), [
    { what: "a/web", differs: true, where: [{ version: "web:2 (rollout not finished)", clusters: ["eu"] }] },
  ]);
});

test("what could not be read is not reported as removed", () => {
  const before = { at: 0, gaps: [], running: running("eu|a/api|old/api:1", "us|a/api|api:1") };
  const after = { at: 1, gaps: [], running: running("eu|a/api|new/api:1") };
  const moved = ["eu: a/api", "old/api:1", "new/api:1"];
  assert.deepEqual(movedVersions(before, after), [moved, ["us: a/api", "api:1", "none"]]);
  assert.deepEqual(movedVersions(before, { ...after, gaps: ["us is unreachable"] }), [moved]);
});
