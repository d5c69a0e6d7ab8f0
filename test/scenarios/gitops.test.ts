// Tests owners, syncs and suspensions on a whole bot, with fakes of Argo CD and Flux.

import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { appRights, website } from "../../demo/gitops/seed.ts";
import { seedApps } from "../../demo/gitops/start.ts";
import { textAt } from "../../src/core/json/json.ts";
import {
  approve,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { gitOpsStory, waitForMatch } from "../support/gitops-story.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { jumpWhenIdle, noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { ana, ben } from "../support/test-env.ts";

const rules = `  rules:
    - { name: no-way-back, when: { verbs: rollback, labels: { pinned: "yes" }, namespaces: argocd, risks: gitops-owns, args: { target: "*/deployments.apps/website" } }, deny: It is pinned. }
    - { name: no-applies, when: { verbs: apply, labels: { sealed: "yes" }, namespaces: argocd }, deny: It is sealed. }
    - { name: no-sources, when: { verbs: get, args: { kind: gitrepositories } }, deny: It is private. }
    - { name: no-details, when: { verbs: describe, kinds: kustomization.kustomize.toolkit.fluxcd.io }, deny: It is private. }
`;

test("GitOps on one bot", async (t) => {
  const testEnv = await startLinkedTestEnv(t, {
    config: (text) => `${oneApproval(text).replace("  rules:\n", rules)}limits: { commandsPerMinute: 1000 }\n`,
    rbac: ["--watch-apps", "--kinds", "deployments.apps"],
  });
  const { cluster } = testEnv;
  const { objects } = cluster;
  const errors: unknown[] = [];
  const controllers = await startSampleControllers(cluster, seedApps(cluster, testEnv.directory), (error) =>
    errors.push(error),
  );
  t.after(controllers.stop);
  for (const object of appRights("oidc:readers", ["get", "list"])) objects.put(object);
  const clock = new JumpClock();
  await testEnv.startBot({ pace: noRateLimit, clock });
  const where = (kind: string, name = "website") => ({
    kind,
    name,
    namespace: kind === "Deployment" ? "marketing" : "argocd",
  });
  const json = (kind: string, name?: string) => JSON.stringify(objects.get(where(kind, name)));
  const callsOfBot = () =>
    cluster
      .requests()
      .flatMap(({ user, path }) => (user === "admin" ? [] : [path]))
      .join();
  const label = (kind: string, labels: Record<string, string | null>) =>
    objects.edit(where(kind), { metadata: { labels } });

  await t.test(
    "Guarantee (delivery): A change that Argo CD would revert is refused, and a rollback goes through Argo CD",
    () => gitOpsStory(testEnv, json),
  );

  await t.test("the reads of argocd and flux show what was asked, unless a rule denies it", async () => {
    for (const [line, shown, hidden] of [
      ["watch argocd app list # all", /“watch”.*HEALTH.*website/s, /newsletter/],
      ["argocd app get website", /Sync Status.*Deployment/s, /Left out/],
      ["argocd app rollback website 0", /4f2a9c1/, /b81e07a/],
      ["flux get all -A", /no-sources.*newsletter/s, /GitRepository|website/],
      ["flux tree ks newsletter", /no-details/, /deployment/],
      ["sudo kubectl scale marketing/website --replicas 3 > log", /Did you mean.*“sudo”/s, /Asked/],
    ] as const) {
      const answer = await sendCommand(testEnv, ben, line);
      assert.match(answer, shown);
      assert.doesNotMatch(answer, hidden);
    }
  });

  await t.test(
    "Guarantee (delivery): Rules on “rollback” and “apply” also cover a sync that has the same effect",
    async () => {
      label("Application", { pinned: "yes" });
      assert.match(await sendCommand(testEnv, ben, "rollback marketing/website"), /It is pinned/);
      assert.match(await sendCommand(testEnv, ben, "sync website --to 4f2a9c1 for 1h"), /It is pinned/);
      label("Application", { pinned: null });
      label("Application", { sealed: "yes" });
      for (const verb of ["sync", "suspend"])
        assert.match(await sendCommand(testEnv, ben, `${verb} website`), /It is sealed/);
      objects.edit(where("Application"), { spec: { syncPolicy: { automated: null } } });
      assert.match(
        await sendCommand(testEnv, ben, "rollback marketing/website --dry-run"),
        /Only the workload is rolled back.*It is sealed/,
      );
      objects.edit(where("Application"), { spec: website.spec });
      label("Application", { sealed: null });
    },
  );

  await t.test("a rollback that can't go through Helm takes the plain way and says why", async () => {
    const annotations = { "meta.helm.sh/release-name": "blog", "meta.helm.sh/release-namespace": "shop" };
    for (const image of ["blog:v1", "blog:v2"]) {
      objects.put(deployment({ namespace: "shop", name: "blog", image, annotations }), "helm");
      await waitForMatch(image, () => JSON.stringify(objects.list("ReplicaSet", "shop")), new RegExp(image));
    }
    assert.match(
      await sendCommand(testEnv, ben, "rollback shop/deployment/blog --dry-run"),
      /Only the workload is rolled back. Helm release blog owns blog. The bot can't/,
    );
  });

  await t.test("an object without an owner costs no call, and a field that is not in Git may change", async () => {
    // The job of the ended suspension reads the app once more.
    await waitForMatch("the suspension is over", () => sendCommand(testEnv, ben, "temp"), /^(?!.*website)/s);
    cluster.forgetRequests();
    assert.match(await sendCommand(testEnv, ben, "restart shop/search --dry-run"), /Restart search/);
    assert.doesNotMatch(callsOfBot(), /applications/);
    assert.match(await sendCommand(testEnv, ben, "restart marketing/website --dry-run"), /Restart website/);
  });

  await t.test("the card names the operator that controls a workload, also for a scale and a deletion", async () => {
    const operator = { kind: "ConfigMap", namespace: "shop", name: "operator" };
    objects.put({ apiVersion: "v1", kind: operator.kind, metadata: { namespace: "shop", name: operator.name } });
    const uid = textAt(objects.get(operator), "metadata", "uid");
    objects.put(deployment({ namespace: "shop", name: "queue", image: "queue:v1" }));
    objects.edit(
      { kind: "Deployment", namespace: "shop", name: "queue" },
      {
        metadata: {
          ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "operator", uid, controller: true }],
        },
      },
    );
    for (const [command, says] of [
      ["set image shop/queue queue=queue:v2", /ConfigMap operator controls queue and may overwrite this change/],
      ["scale shop/queue 5", /ConfigMap operator controls queue and may overwrite this change/],
      ["delete shop/deployment/queue", /ConfigMap operator controls queue and may create it again/],
    ] as const)
      assert.match(await sendCommand(testEnv, ben, `${command} --dry-run`), says);
  });

  await t.test("resume on the workload of an app points to unsuspend", async () => {
    for (const [workload, says] of [
      ["website", /Argo CD application website is not suspended/],
      ["newsletter", /End the suspension of Flux Kustomization newsletter/],
    ] as const) {
      const [, command] =
        /\/ops (unsuspend [\w:/-]+)/.exec(await sendCommand(testEnv, ben, `resume marketing/${workload}`)) ?? [];
      assert.match(await sendCommand(testEnv, ben, `${command} --dry-run`), says);
    }
  });

  await t.test(
    "Guarantee (delivery): The bot's cache of GitOps apps shows no app to a person who may not list apps",
    async () => {
      cluster.forgetRequests();
      assert.match(await sendCommand(testEnv, ben, "apps"), /^Apps: 1 suspended, 1 in sync/);
      assert.doesNotMatch(callsOfBot(), /applications/);
      objects.delete({ kind: "ClusterRoleBinding", name: "acme:apps" });
      assert.match(await sendCommand(testEnv, ben, "apps"), /^Apps \(incomplete\): no Argo CD/);
      assert.match(await sendCommand(testEnv, ben, "scale marketing/website 3 --dry-run"), /Scale website.*owns it/s);
      for (const object of appRights("oidc:readers", ["get", "list"])) objects.put(object);
    },
  );

  await t.test(
    "Guarantee (delivery): A sync that fails or that no controller picks up is never reported as done",
    async () => {
      objects.edit(where("Application"), { spec: { syncPolicy: { automated: null } } });
      assert.match(
        await requestAndComplete(testEnv, ana, `sync website --to ${"0".repeat(40)}`, /failed/),
        /unable to resolve/,
      );
      await controllers.stop();
      const card = await requestChange(testEnv, ana, "sync website");
      await approve(testEnv, ben, card);
      await waitForMatch(
        "the sync is followed",
        () =>
          testEnv.slack
            .messages(card.channel)
            .filter(({ ts }) => ts >= card.ts)
            .map(messageText)
            .join(),
        /has not reported on this sync/,
      );
      assert.match(await sendCommand(testEnv, ben, "sync website"), /already syncing/);
      await jumpWhenIdle(testEnv, clock, () => 21 * 60_000);
      await waitForCardText(testEnv, card, /not confirmed/);
    },
  );

  await t.test(
    "Guarantee (delivery): A namespace freeze also blocks GitOps apps that deploy there, but an app's suspension still ends on time",
    async () => {
      await requestAndComplete(testEnv, ana, "freeze production/marketing for 2h because of the launch");
      assert.match(await sendCommand(testEnv, ana, "unsuspend newsletter"), /the launch/);
      await testEnv.stopBot();
      testEnv.links.delete(ana);
      assert.match(json("Kustomization", "newsletter"), /"suspend":true/);
      clock.jump(10 * 60_000);
      await testEnv.startBot({ pace: noRateLimit, clock });
      await waitForMatch("the suspension ends", () => json("Kustomization", "newsletter"), /^(?!.*"suspend":)/);
    },
  );
  assert.deepEqual(errors, []);
});
