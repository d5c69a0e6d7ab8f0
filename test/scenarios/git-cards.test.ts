// Tests that the card of a rollback or a runbook says what the way through Git does, and no more.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import {
  approve,
  messageText,
  requestChange,
  sendCommand,
  sendCommandUntilSettled,
  waitForCardText,
} from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { lineOf, waitForPost } from "../support/incidents.ts";
import { grantAccountRights, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { until } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";

const grow = { name: "grow", command: "scale marketing/referrals 5", undo: "auto" };
const runbooks = {
  peak: { steps: [grow, { name: "shrink", undoOf: "grow" }] },
  same: { steps: [{ name: "keep", command: "scale marketing/referrals 2" }] },
  held: { steps: [{ name: "hold", command: "suspend argocd/referrals for 1h" }, grow] },
};
const senderPath = "apps/flyers/sender.yaml";
const withMetadata = (manifest: string, lines: string) => manifest.replace("    spec:\n", `${lines}    spec:\n`);

test("cards of changes through Git", async (t) => {
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    files: { [manifestPath("flyers")]: manifestOf("flyers", "v1"), [senderPath]: manifestOf("sender", "v1") },
    apps: [applicationOf("flyers", "manual")],
    config: withRunbooks(runbooks),
  });
  const { repository, cluster, slack } = testEnv;
  grantAccountRights(testEnv);
  for (const object of appRights("system:authenticated", ["get", "list", "patch"])) cluster.objects.put(object);
  await testEnv.startBot({ pace: noRateLimit });
  const ask = (text: string) => sendCommand(testEnv, ana, text);

  await t.test(
    "Guarantee (git): What a rollback does not restore is named before the vote and in the result",
    async () => {
      const added = `        tier: gold\n      annotations: { mesh.example/skip: "true", kubectl.kubernetes.io/restartedAt: "2026-01-01T00:00:00Z" }\n`;
      repository.push("main", { [manifestPath("coupons")]: withMetadata(manifestOf("coupons", "v2"), added) });
      await testEnv.settled();
      const named =
        /Not restored from revision 1 of coupons: pod annotation mesh\.example\/skip stays; pod label tier stays\./g;
      const dryRun = await ask("rollback coupons --dry-run");
      const card = await requestChange(testEnv, ana, "rollback coupons");
      await testEnv.press(ben, card, "open-approve");
      await slack.waitForModal(ben);
      const form = messageText({ text: "", blocks: slack.openModalOf(ben)?.view.blocks });
      await slack.as(ben).closeModal();
      await approve(testEnv, ben, card);
      const done = await waitForCardText(testEnv, card, /is done and verified/);
      const result = lineOf(await waitForPost(testEnv, "#general", /is done and verified/));
      for (const text of [dryRun, messageText(card), form, done, result])
        assert.equal(text.match(named)?.length, 1, text);
    },
  );

  await t.test(
    "Guarantee (git): A card says that an image ran before only of a workload whose revision had it",
    async () => {
      const released = testEnv.release("flyers", "v2");
      cluster.objects.put({ ...testEnv.app("flyers"), operation: { sync: { revision: released.id } } });
      await testEnv.settled("flyers");
      repository.push("main", { [senderPath]: manifestOf("sender", "v7") });
      const dryRun = await ask("rollback flyers --dry-run");
      assert.match(dryRun, /for flyers only\. What waited in the branch stays/);
      assert.doesNotMatch(dryRun, /Only the pod template|stay as they are|Not restored/);
      const card = await requestChange(testEnv, ana, "rollback flyers");
      const shown = lineOf(await until(testEnv, card, /sender:v7 (is|ran) /));
      assert.match(shown, /flyers:v1 ran in flyers before.*sender:v7 is not seen running elsewhere/s);
      await approve(testEnv, ben, card);
      assert.match(await waitForCardText(testEnv, card, /is done and verified/), /is synced:.*sender.*rolled out/s);
    },
  );

  await t.test("the result of a rollback by sync names what differs from the revision", async () => {
    const where = { kind: "Deployment", namespace: "marketing", name: "flyers" };
    const containers = [{ name: "app", image: imageOf("flyers", "hotfix") }];
    cluster.objects.edit(where, { spec: { template: { spec: { containers } } } });
    await sendCommandUntilSettled(testEnv, ana, "history flyers", /^(?!.*hotfix)/s);
    // No commit changes only the pods, because another field has the same value by an alias.
    const shared = "      terminationGracePeriodSeconds: &n 20\n  revisionHistoryLimit: *n\n";
    const manifest = manifestOf("flyers", "v3") + shared;
    const released = repository.push("main", { [manifestPath("flyers")]: manifest });
    cluster.objects.put({ ...testEnv.app("flyers"), operation: { sync: { revision: released.id } } });
    await testEnv.settled("flyers");
    const card = await requestChange(testEnv, ana, "rollback flyers");
    assert.match(messageText(card), /by sync.*The result names what then differs from revision \d+ of flyers/s);
    await approve(testEnv, ben, card);
    assert.match(
      await waitForCardText(testEnv, card, /is done and verified/),
      /Not restored from revision \d+ of flyers: containers\[app\]\.image has another value\./,
    );
  });

  await t.test("Guarantee (git): A runbook's or a schedule's card says which steps are commits", async () => {
    const peak = await ask("run runbook peak --dry-run");
    assert.match(peak, /to 5 replicas, by commit.*shrink.*A change is made by commit/s);
    const same = await ask("run runbook same --dry-run");
    const schedule = await ask('schedule "scale marketing/referrals 4" daily at 08:00 --dry-run');
    for (const text of [peak, same, schedule]) {
      assert.match(text, /by commit/);
      assert.doesNotMatch(text, /will revert/);
    }
    const held = await ask("run runbook held --dry-run");
    assert.match(held, /will revert/);
    assert.doesNotMatch(held, /by commit/);
  });

  await t.test("Guarantee (git): A workload that takes its replicas from Git is not patched among others", async () => {
    const answer = await ask("scale shop/search marketing/referrals 7");
    assert.match(answer, /Nothing was requested: referrals goes through Git.*scale search.*scale referrals/s);
  });
});
