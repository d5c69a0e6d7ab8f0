// Follows each way to change a workload through a fake Argo CD in a hub. It takes too long for the default suite.

import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { at } from "../../src/core/json/json.ts";
import { comparedRevision, syncedRevisions } from "../../src/kubernetes/gitops/argo-history.ts";
import { until } from "../cluster/until.ts";
import { appNamed, complete, env, inGit, setImage, staging, type, verified } from "../support/argo-hub-bot.ts";
import { dev } from "../support/test-env.ts";
import { waitUntilTold, watchIn } from "../support/watched-changes.ts";

test("set image, scale and rollback are commits that the hub deploys, and the releases watch names its app", async () => {
  await watchIn(env, "#shop", "production:marketing/ --topics releases");
  assert.match(await complete(setImage("coupons", "v2")), /by commit.*is done and verified/s);
  assert.deepEqual([inGit("coupons"), env.image("coupons")], [manifestOf("coupons", "v2"), imageOf("coupons", "v2")]);
  const revision = env.repository.get("main").id.slice(0, 7);
  await waitUntilTold(
    env,
    "#shop",
    new RegExp(`Release of coupons.*${revision}.*Argo CD application in marketing`, "s"),
  );
  assert.match(await complete("rollback production:coupons"), /by commit.*is done and verified/s);
  assert.deepEqual([inGit("coupons"), env.image("coupons")], [manifestOf("coupons", "v1"), imageOf("coupons", "v1")]);
  assert.equal(env.image("coupons", env.hub), imageOf("coupons", "v0"));

  assert.match(await complete("scale production:referrals 3"), /is done and verified.*The bot then syncs referrals/s);
  assert.equal(syncedRevisions(env.app("referrals")).at(-1), env.repository.get("main").id);
});

test("a failed sync in the hub is posted to the watch of the cluster that it deploys to", async () => {
  env.hub.objects.edit(appNamed("referrals"), { operation: { sync: { revision: "f".repeat(40) } } }, "argocd-server");
  const posted = await waitUntilTold(env, "#shop", /Release of referrals has failed/);
  assert.match(JSON.stringify(posted.blocks), /apps management:argocd\/application\/referrals/);
});

test("diagnose reports a failing app in the hub, to those who may read it there", async () => {
  await env.settled("coupons");
  assert.doesNotMatch(await type("diagnose production:coupons"), /Argo CD|hub/);
  const conditions = [{ type: "SyncError", message: "The hook has failed." }];
  // The fake Argo CD leaves an app alone that is not in its namespace.
  const { spec, status } = env.app("coupons");
  const resources = [{ group: "apps", kind: "Deployment", namespace: "marketing", name: "gifts" }];
  const metadata = { name: "gifts", namespace: "marketing" };
  const app = { apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata, spec };
  env.hub.objects.put({ ...app, status: { ...status, resources, conditions } });
  const workload = parse(manifestOf("gifts", "v1"));
  const annotations = { "argocd.argoproj.io/tracking-id": "marketing_gifts:apps/Deployment:marketing/gifts" };
  env.cluster.objects.put({ ...workload, metadata: { ...workload.metadata, annotations } });
  const command = "diagnose production:marketing/deployment/gifts";
  assert.match(
    await type(command),
    /application gifts in management is failing\. The hook has failed.*apps management:marketing\/application\/gifts/s,
  );
  const hidden = await type(command, dev);
  assert.match(hidden, /Its app in the hub was not read/);
  assert.doesNotMatch(hidden, /hook has failed/);
  env.hub.objects.delete({ kind: "Application", ...metadata });
});

test("sync --terminate ends a sync that waits in the hub", async () => {
  const project = { kind: "AppProject", namespace: "argocd", name: "default" };
  const closed = [{ kind: "deny", schedule: "* * * * *", duration: "1h", applications: ["referrals"] }];
  const stateAt = (field: string) => at(env.app("referrals"), "status", "operationState", field);
  await until(
    { what: "the last sync to end", withinMs: 60_000 },
    async () => !env.app("referrals").operation || undefined,
  );
  env.hub.objects.edit(project, { spec: { syncWindows: closed } }, "argocd-server");
  const operation = { sync: { revision: env.repository.get("main").id } };
  env.hub.objects.edit(appNamed("referrals"), { operation }, "argocd-server");
  const isHeld = () => /blocked by sync window/.test(String(stateAt("message"))) || undefined;
  await until({ what: "the sync to wait", withinMs: 60_000 }, async () => isHeld());
  const done = await complete("sync production:referrals --terminate");
  env.hub.objects.edit(project, { spec: { syncWindows: null } }, "argocd-server");
  assert.match(done, /Terminate the sync of .*is done and verified.*It deploys to marketing on production/s);
  assert.deepEqual([stateAt("phase"), env.app("referrals").operation], ["Failed", undefined]);
  assert.match(await type("sync production:referrals --terminate"), /is not syncing.*apps management:argocd/s);
});

test("promote commits through the hub", async () => {
  staging.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } });
  staging.cluster.objects.put(parse(manifestOf("coupons", "v3")));
  staging.cluster.advance(5_000);
  assert.match(await complete("promote coupons to production"), /by commit.*is done and verified/s);
  assert.match(inGit("coupons") ?? "", /coupons:v3@sha256/);
});

test("rollback --now suspends the app in the hub, changes the workload, commits and resumes", async () => {
  const before = env.image("coupons");
  env.repository.push("main", { [manifestPath("coupons")]: manifestOf("coupons", "v4") }, { message: "Release" });
  await env.settled("coupons");
  assert.match(await complete("rollback production:coupons --now"), /now, and then in Git.*is done and verified/s);
  assert.ok(before === env.image("coupons") && inGit("coupons")?.includes(before));
  assert.notEqual(at(env.app("coupons"), "spec", "syncPolicy", "automated", "enabled"), false);
});

test("a change that the hub would revert is refused, and suspend, sync --to and unsuspend work from the cluster's name", async () => {
  await env.settled("coupons");
  const refused = await type("delete production:marketing/deployment/coupons");
  assert.match(refused, /would create .* again.*suspend management:argocd\/application\/coupons/s);
  assert.match(await complete("suspend production:coupons for 1h"), /is done.*It deploys to marketing on production/s);
  const [first] = syncedRevisions(env.app("coupons"));
  assert.match(await complete(`sync production:coupons --to ${first}`), verified);
  assert.equal(env.image("coupons"), imageOf("coupons", "v1"));
  assert.match(await complete("unsuspend production:coupons"), verified);
  await env.settled("coupons");
});

test("without the Git host, rollback goes by a sync in the hub", async () => {
  const before = env.image("referrals");
  env.repository.push("main", { [manifestPath("referrals")]: manifestOf("referrals", "v9") }, { message: "Release" });
  const isCompared = () => comparedRevision(env.app("referrals")) === env.repository.get("main").id || undefined;
  await until({ what: "Argo CD to see the release", withinMs: 60_000 }, async () => isCompared());
  assert.match(await complete("sync referrals"), verified);
  env.setHostDown(true);
  const done = await complete("rollback production:referrals").finally(() => env.setHostDown(false));
  assert.match(done, /Rollback of referrals by sync.*is done and verified/s);
  assert.equal(env.image("referrals"), before);
});

test("the releases watch goes on while the hub is down", async () => {
  // The other channel has reached its limit of messages.
  await watchIn(env, "#payments", "production:marketing/ --topics releases");
  await env.stopArgo();
  await env.hub.stop();
  assert.match(await complete(setImage("coupons", "v7")), verified);
  await waitUntilTold(env, "#payments", /coupons:v7/);
});
