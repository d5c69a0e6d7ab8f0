// Tests that the fake Argo CD follows a fake host's repository as the real one follows Git.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf } from "../../demo/git/seed.ts";
import { textAt } from "../../src/core/json/json.ts";
import { comparedRevision, syncedRevisions } from "../../src/kubernetes/gitops/argo-history.ts";
import { startGitTestEnv } from "../support/git.ts";
import { waitForMatch } from "../support/gitops-story.ts";

test("the fake Argo CD and a repository", async (t) => {
  const git = await startGitTestEnv(t, { hasWebhook: false, apps: [applicationOf("referrals", "manual")] });
  const { objects } = git.cluster;
  const first = git.repository.get("main").id;
  const edit = (name: string, patch: object) => objects.edit({ kind: "Application", namespace: "argocd", name }, patch);
  const refresh = (name: string) =>
    edit(name, { metadata: { annotations: { "argocd.argoproj.io/refresh": "normal" } } });

  await t.test("a refresh finds a commit, which an automated app deploys", async () => {
    const { id } = git.release("coupons", "v1.5.0");
    refresh("coupons");
    await git.settled();
    assert.equal(git.image(), imageOf("coupons", "v1.5.0"));
    assert.deepEqual(syncedRevisions(git.app()), [first, id]);
    assert.equal(textAt(git.app(), "status", "operationState", "syncResult", "revision"), id);
    assert.doesNotMatch(JSON.stringify(git.app().metadata.annotations ?? {}), /refresh/);
  });

  await t.test("it heals a change by hand, which leaves no history", async () => {
    objects.edit({ kind: "Deployment", namespace: "marketing", name: "coupons" }, { spec: { replicas: 5 } });
    await waitForMatch("the replicas of Git", () => `${git.deployment().spec.replicas}`, /^2$/);
    await git.settled();
    assert.equal(syncedRevisions(git.app()).length, 2);
  });

  await t.test("a manual app waits for an operation", async () => {
    const { id } = git.release("referrals", "v3.1.0");
    refresh("referrals");
    await waitForMatch("the comparison", () => comparedRevision(git.app("referrals")), new RegExp(id));
    assert.equal(textAt(git.app("referrals"), "status", "sync", "status"), "OutOfSync");
    assert.equal(git.app("referrals").operation, undefined);
    edit("referrals", { operation: { sync: { revision: id } }, status: { operationState: null } });
    await git.settled("referrals");
    assert.equal(git.image("referrals"), imageOf("referrals", "v3.1.0"));
  });
});
