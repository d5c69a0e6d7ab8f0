// Tests the rules, rights and failures of one Argo CD for many clusters, on a whole bot. The tests run in order.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf } from "../../demo/git/seed.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { hubApplication, productionServer } from "../support/argo-hub.ts";
import { appNamed, complete, env, inGit, labelled, setImage, type, whileFrozen } from "../support/argo-hub-bot.ts";
import { approve, idOf, messageText, requestChange } from "../support/chat.ts";
import { ana, ben, chloe, dev } from "../support/test-env.ts";

test("owner and apps name the app in the hub, and not for a namesake of its workload", async () => {
  assert.match(
    await type("owner production:coupons"),
    /application coupons.*argocd on management.*marketing on production/s,
  );
  assert.match(await type("owner management:marketing/deployment/coupons"), /not confirmed/);
  assert.match(await type("owner management:marketing/deployment/tool"), /belongs to Argo CD application tool\n/);
  const listed = await type("apps production");
  assert.match(listed, /3 in sync.*argocd\/coupons on management/s);
  assert.doesNotMatch(listed, /stray|tool|root/);
  assert.match(await type("apps production:coupons"), /marketing on production/);
  assert.doesNotMatch(await type("apps production:stray"), /in sync/);
  assert.match(await type("apps root"), /argocd on management.*apps below it deploy to marketing on production\./s);
});

test("set image is a commit that the hub deploys to the workload, and not to its namesake", async () => {
  assert.match(await complete(setImage("coupons", "v2")), /by commit.*is done and verified/s);
  assert.deepEqual([inGit("coupons"), env.image("coupons")], [manifestOf("coupons", "v2"), imageOf("coupons", "v2")]);
  assert.equal(env.image("coupons", env.hub), imageOf("coupons", "v0"));
});

test("Guarantee (delivery): Rules and freezes on a hub's application and on the workload's cluster both hold", async () => {
  const commands = [setImage("coupons", "v5"), "scale production:referrals 4", "sync referrals", "suspend coupons"];
  for (const scope of ["management/argocd", "production/marketing"])
    await whileFrozen(scope, async () => {
      for (const command of commands) assert.match(await type(command), /it is busy/, `${scope}: ${command}`);
      assert.match(await type("sync root"), /it is busy/);
    });
  env.hub.objects.edit(appNamed("coupons"), labelled({}, { locked: "true" }));
  assert.match(await type(setImage("coupons", "v5")), /Denied by hub-rule/);
  assert.match(await type("restart production:coupons --dry-run"), /would|Dry run/i);
  env.hub.objects.edit(appNamed("coupons"), labelled({}, { locked: "false" }));

  const [card, head] = [await requestChange(env, ana, setImage("coupons", "v5")), env.repository.get("main").id];
  await whileFrozen("management", async () => {
    await approve(env, ben, card);
    await env.idle();
    assert.equal(env.repository.get("main").id, head);
    await type(`cancel ${idOf(card)}`);
  });
});

test("Guarantee (delivery): A destination that is not mapped, or not confirmed by its objects, counts as any cluster", async () => {
  for (const name of ["referrals", "tool", "root"]) assert.doesNotMatch(await type(`sync ${name} --dry-run`), /Denied/);
  assert.match(await type("sync stray"), /Denied by staging-rule/);
  // It says that it deploys production's referrals, which belongs to another app.
  const { status } = env.app("referrals");
  const spec = mapAt(hubApplication("none", "manual", { name: "prod" }), "spec");
  env.hub.objects.put({ ...applicationOf("misled", "manual"), spec: { ...spec, source: { path: "none" } }, status });
  assert.match(await type("sync misled"), /Denied by staging-rule/);
});

test("Guarantee (delivery): A sync or a commit through a hub needs the person's rights in both clusters", async () => {
  for (const verb of ["sync", "suspend"])
    assert.match(
      await type(`${verb} management:argocd/application/coupons`, chloe),
      /on production, where you may not get deployments/,
    );
  assert.doesNotMatch(await type(setImage("coupons", "v5"), chloe), /r-\w{7}/);
  assert.doesNotMatch(await type("sync management:argocd/application/coupons", dev), /r-\w{7}/);
  const direct = messageText(await requestChange(env, dev, setImage("coupons", "v5")));
  assert.doesNotMatch(direct, /by commit|acme\/deploy/);
  assert.match(direct, /Only the cluster changes, and Argo CD may revert that.*management/s);
});

test("a sync window in the hub blocks a sync, and the commit that needs one", async () => {
  const project = { kind: "AppProject", namespace: "argocd", name: "default" };
  const window = { kind: "deny", schedule: "* * * * *", duration: "1h", clusters: [productionServer] };
  env.hub.objects.edit(project, { spec: { syncWindows: [window] } });
  assert.match(await type("sync referrals"), /blocks all syncs/);
  assert.match(await type(`${setImage("referrals", "v2")} --dry-run`), /No commit.*blocks all syncs/s);
  env.hub.objects.edit(project, { spec: { syncWindows: null } });
});

test("Guarantee (delivery): While its hub is down a cluster is changed directly, but no approved commit is", async () => {
  await env.settled("coupons");
  const [commit, running] = [await requestChange(env, ana, setImage("coupons", "v6")), env.image("coupons")];
  await env.stopArgo();
  await env.hub.stop();
  await approve(env, ben, commit);
  await env.idle();
  assert.equal(env.image("coupons"), running);
  await type(`cancel ${idOf(commit)}`);
  const changed = await complete(setImage("coupons", "v7"));
  assert.match(changed, /is done and verified.*Only the cluster changes, and Argo CD may revert that.*management/s);
  assert.match(await complete("rollback production:coupons"), /is done and verified.*No commit:.*management/s);
  assert.equal(env.image("coupons"), running);
});
