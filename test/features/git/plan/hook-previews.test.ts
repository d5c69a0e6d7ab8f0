// Tests how a hook or a Job of a commit is previewed, and what the preview must not show or refuse.
import assert from "node:assert/strict";
import { test } from "node:test";
import { liveChange } from "../../../../src/features/git/plan/objects.ts";
import { withRuns } from "../../../../src/features/git/plan/runs.ts";
import { previewWithLiveVariables } from "../../../../src/features/git/plan/secret-variables.ts";
import { application, clusterDown, clustersWith } from "./samples.ts";

const preview = withRuns(application("shop"), liveChange);
const preSync = { "argocd.argoproj.io/hook": "PreSync" };
const job = (tag, metadata = {}) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "migrate", namespace: "shop", ...metadata },
  spec: { template: { spec: { containers: [{ name: "job", image: `shop/web:${tag}` }] } } },
});
const retagged = (metadata) => ({ before: job("v1", metadata), after: job("v2", metadata) });
const generated = retagged({ name: "", generateName: "migrate-", annotations: preSync });

/** It serves every kind, and answers every read with `live`. */
const clusterWith = (live, more = {}) => ({
  ...clustersWith([]).get("prod"),
  kindOfManifest: async (_, kind) => ({ group: "", version: "v1", kind, resource: "objects", namespaced: true }),
  read: async () => live,
  ...more,
});

test("a Secret that is a hook shows its keys, and none of its values", async () => {
  const metadata = { name: "login", namespace: "shop", annotations: preSync };
  const secret = (password) => ({ apiVersion: "v1", kind: "Secret", metadata, stringData: { password } });
  const change = await preview(clusterWith(null), { before: secret("hunter1"), after: secret("hunter2") });
  assert.doesNotMatch(JSON.stringify(change), /hunter/);
  assert.deepEqual(change.after.keys, { password: "changed" });
});

test("a hook with a generated name is not shown while the cluster can't say whether the person may read it", async () => {
  assert.equal(await preview(clusterWith(null, { mayRead: async () => clusterDown }), generated), clusterDown);
});

test("a hook with a generated name and without variables is previewed although it can't be read", async () => {
  const where = { cluster: clusterWith(clusterDown), app: { title: "shop" } };
  const change = await previewWithLiveVariables(where, generated, preview);
  assert.deepEqual(change.run, { kind: "hook", phases: ["PreSync"] });
});

test("a failed hook that is left refuses the commit only if it is a Job that the sync runs", async () => {
  async function outcome(type, kind) {
    const annotations = { "argocd.argoproj.io/hook": type, "argocd.argoproj.io/hook-delete-policy": "HookSucceeded" };
    const [before, after] = ["v1", "v2"].map((tag) => ({ ...job(tag, { annotations }), ...kind }));
    const live = { ...before, status: { conditions: [{ type: "Failed", status: "True" }] } };
    const change = await preview(clusterWith(live), { before, after });
    return change.code ?? change.run.kind;
  }
  assert.equal(await outcome("PreSync"), "unsupported-strategy");
  assert.equal(await outcome("PostDelete"), "hook");
  assert.equal(await outcome("PreSync", { apiVersion: "example.com/v1", kind: "Migration" }), "hook");
});

test("a commit may set a Job back to the image that it has in the cluster, and the Job does not run again", async () => {
  const change = await preview(clusterWith(job("v2")), retagged());
  assert.deepEqual(change.run, { kind: "kept", deletes: null });
});
