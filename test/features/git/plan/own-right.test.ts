// Tests that a commit without an approval needs the person's own right to each object, and says truly why it is refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clusters } from "../../../../src/core/ports/clusters.ts";
import { type Refusal, refuse } from "../../../../src/core/refusal.ts";
import { checkOwnRight } from "../../../../src/features/git/plan/own-right.ts";
import { changeFrom, clusterDown, clustersWith, configMap, deployment } from "./samples.ts";

const ana = { userId: "U1", name: "ana", human: "slack:U1" };
const forbidden = refuse("cluster-forbids", "Forbidden by cluster prod.", "Ask the cluster's admin.");
const commit = {
  kind: "commit",
  objects: [changeFrom(deployment(2), deployment(3))],
  waiting: { objects: [changeFrom(configMap("settings", "old"), configMap("settings"))] },
};

/** The person may change the Deployment. */
const answering = (forConfigMap: Refusal | null): Clusters =>
  clustersWith([], { mayWrite: async ({ path }) => (path.includes("/configmaps/") ? forConfigMap : null) });

function check(clusters: Clusters, { person = ana as object, requirement = null as object | null, more = {} } = {}) {
  const deps = { clusters, people: { person: async () => person } };
  const request = { requester: ana, requirement, version: 1, plan: { changes: [commit], digest: "d" }, ...more };
  return checkOwnRight(deps as never, request as never);
}

test("a commit without an approval needs the right to every object, also to those that wait in the branch", async () => {
  assert.equal(await check(answering(null)), null);
  assert.match((await check(answering(forbidden)))?.message ?? "", /your own right to change ConfigMap settings/);
});

test("an approved commit needs no right of the person's own", async () => {
  assert.equal(await check(answering(forbidden), { requirement: {} }), null);
});

test("a cluster that can't be asked stops the commit, and the person is not told that they lack a right", async () => {
  assert.deepEqual(await check(answering(clusterDown)), clusterDown);
});

test("no commit is made for a requester who has left", async () => {
  const left = refuse("not-a-member", "ana has left the workspace.", "Ask somebody else to request it.");
  assert.deepEqual(await check(answering(null), { person: left }), left);
});

test("a commit that skips its approval by break-glass needs the person's own right", async () => {
  const more = { brokenGlass: { version: 1, digest: "d", voidedAt: null } };
  assert.equal((await check(answering(forbidden), { requirement: {}, more }))?.code, "cluster-forbids");
});

test("an automatic undo needs the person's own right only where nobody approved its change", async () => {
  const undoing = (undoes: object) => check(answering(forbidden), { more: { undoes } });
  assert.equal(await undoing({ met: {} }), null);
  for (const undoes of [{ met: null }, { met: {}, isByBreakGlass: true }])
    assert.equal((await undoing(undoes))?.code, "cluster-forbids");
});
