// Tests that a commit that an earlier version planned keeps its digest, and stays bound to all that its app renders.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CommitChange } from "../../src/core/records/git.ts";
import { wasRenderedEarlier } from "../../src/features/git/plan/binding.ts";
import { checkHead, checkRendered } from "../../src/features/git/plan/check-rendered.ts";
import { digestOfCommit, neighbour, oneApp, web } from "../features/git/plan/one-app.ts";

/** Computed by the program of d48ea72c1, for the same repository and cluster. */
const fingerprint = "6660b1a1523250621d68244c397f9248d60c3795b7120865fb253d0de95f409a";
const apps = [
  ["automatic", {}, "sha256:708a8cd359d07d83307b0c63e97c279b453ef45388618b2ac045574cc5200db3"],
  ["manual", { syncPolicy: {} }, "sha256:a239f0e2bc6abd918d5f6a9ef577218fd5cfb16c371a58ad89513e5297d1142d"],
] as const;

const forms: Record<string, (change: CommitChange) => CommitChange> = {
  d48ea72c1: (change) => change,
  a0ea4e8: ({ startsFromGit: _startsFromGit, rendered: _rendered, ...change }) => change,
};

for (const [version, asStored] of Object.entries(forms))
  for (const [sync, spec, digest] of apps)
    test(`a commit in the form of ${version}, for an app with ${sync} sync, keeps its digest until a neighbour changes`, async () => {
      const { plan, push, git, execution, requestFor } = oneApp(spec);
      const today = await plan();
      const stored = asStored({
        ...today,
        apps: today.apps.map(({ app, isSyncedByBot }) => ({ app, isSyncedByBot, fingerprint })),
      });
      const [head, request] = [() => git.get("main").id, requestFor(stored)];
      push({ "README.md": "Unrelated." });
      assert.deepEqual([digestOfCommit(stored), digestOfCommit(await plan(stored))], [digest, digest]);
      assert.equal(await checkHead(execution, request, head()), null);
      const commit = push(neighbour("v2"));
      const again = await plan(stored);
      assert.notEqual(digestOfCommit(again), digest);
      assert.deepEqual(again.drift, [`${commit} changed what shop renders: ConfigMap shop/cart.`]);
      assert.equal((await checkHead(execution, request, head()))?.code, "plan-drifted");
      push(web(3));
      assert.equal((await checkRendered(execution, request, head()))?.code, "plan-drifted");
    });

test("the undo of a stored commit is planned in that commit's form, in which it was approved", async () => {
  const { plan, planOrRefuse } = oneApp();
  const today = await plan();
  const stored = { ...today, apps: today.apps.map(({ bound: _bound, ...app }) => app) };
  for (const change of [stored, today]) {
    const undo = (await planOrRefuse(undefined, { undoes: [change] })) as CommitChange;
    assert.deepEqual(undo.apps, change.apps);
  }
});

test("a stored commit is compared without the hooks of a HelmRelease, which its version did not render", () => {
  const isKept = (kind: string, hook: string) =>
    wasRenderedEarlier({ object: { kind }, related: [] }, { metadata: { annotations: { "helm.sh/hook": hook } } });
  assert.deepEqual(
    [isKept("HelmRelease", "pre-upgrade"), isKept("HelmRelease", "crd-install"), isKept("Application", "pre-upgrade")],
    [false, true, true],
  );
});
