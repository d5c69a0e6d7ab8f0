// Tests that a canary advances only while its check passes, and otherwise rolls back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { galleryPercent, galleryRoute, seedStorefront } from "../../demo/cluster/seed/storefront.ts";
import { galleryMetrics, waitForCanaryText } from "../support/canaries.ts";
import { requestAndComplete, sendCommand } from "../support/chat.ts";
import { pressLabel, until, waitForPost } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted, linkOf, startLinkedTestEnv } from "../support/linked.ts";
import { jumpWhenIdle, noRateLimit, startApprovedRun } from "../support/runbooks.ts";
import { ana, ben, dev, slackViolationsOf, writesOf } from "../support/test-env.ts";

const minute = 60_000;

test("canaries on one bot", async (t) => {
  const { metrics, config } = await galleryMetrics(t, [
    { name: "by-git", when: { verbs: "apply", names: ["gallery", "thumbnails"] }, deny: "Change it in Git." },
  ]);
  const testEnv = await startLinkedTestEnv(t, { config });
  const { cluster, links } = testEnv;
  const { objects } = cluster;
  seedStorefront(objects, "oidc:readers");
  await grantPrinted(cluster, testEnv.configFile, ["--namespaces", "storefront"]);
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });
  await until(testEnv, () =>
    objects.list("Deployment", "storefront").every(({ status }) => status?.readyReplicas === 2),
  );
  const pass = (ms: number) => jumpWhenIdle(testEnv, clock, () => ms);
  const nextLook = () => pass(3_000);

  async function running(name: string) {
    metrics.are = "healthy";
    objects.put(galleryRoute(name, 0));
    const id = await startApprovedRun(testEnv, `canary storefront/${name} v2 --steps 10,100`);
    await until(testEnv, () => galleryPercent(objects, name) === 10);
    await nextLook();
    const message = await waitForCanaryText(testEnv, id, /Step 1 of 2.*10\/100.*● 10%.*○ 100%/);
    const ends = async (says: RegExp, percent: number) => {
      await waitForCanaryText(testEnv, id, says);
      assert.equal(galleryPercent(objects, name), percent);
    };
    return { id, message, ends };
  }

  await t.test(
    "Guarantee (delivery): Rules that restrict “apply” also restrict a canary or a traffic switch, and a canary needs permission to read metrics",
    async () => {
      for (const command of [
        "canary storefront/gallery v2",
        "switch storefront/thumbnails version=v2",
        "can-i switch storefront/service/thumbnails",
      ])
        assert.match(await sendCommand(testEnv, ana, command), /Change it in Git/);
      assert.match(await sendCommand(testEnv, ben, "canary storefront/gallery v2"), /may not use “metrics”/);
      assert.deepEqual(writesOf(cluster), []);
    },
  );

  await t.test(
    "Guarantee (delivery): One approval covers all steps of a canary, and a step is written only once even if the response is lost",
    async () => {
      const { id, ends } = await running("good");
      await waitForPost(testEnv, "#platform-approvals", /10% → 100%, 5m each.*100 requests, with at most 1% errors/);
      assert.match(
        await sendCommand(testEnv, ana, "canary storefront/good v2 --steps 50"),
        /still running on this route/,
      );
      cluster.failNext({ method: "PATCH", path: /good$/ }, { dropReplyAfterEffect: true });
      await pass(5 * minute);
      await until(testEnv, () => galleryPercent(objects, "good") === 100);
      await nextLook();
      await ends(/Step 2 of 2/, 100);
      await pass(5 * minute);
      await ends(/Passed.*100\/100.*Error rate/, 100);
      await waitForPost(testEnv, "#general", new RegExp(`is done and verified \\(${id}`));
      assert.equal(writesOf(cluster).length, 2);
    },
  );

  await t.test(
    "Guarantee (delivery): A failing canary restores only the traffic weights that it set, and never overwrites somebody else's change",
    async () => {
      const [edited, taken] = [await running("edited"), await running("taken")];
      objects.put(galleryRoute("edited", 10, { timeout: "7s" }));
      objects.put(galleryRoute("taken", 33));
      metrics.are = "failing";
      await pass(minute);
      await edited.ends(/Went back at 10%.*The limit is 1%.* 0\/100/, 0);
      assert.match(JSON.stringify(objects.list("VirtualService")), /"timeout":"7s"/);
      await taken.ends(/Somebody changed the traffic split/, 33);
    },
  );

  await t.test(
    "Guarantee (delivery): A canary does not advance while Prometheus is down, and rolls back if the outage continues",
    async () => {
      const { ends } = await running("blind");
      metrics.are = "down";
      await pass(5 * minute);
      await ends(/Step 1 of 2.*Prometheus/, 10);
      await pass(2 * minute);
      await ends(/Went back at 10%.*not confirmed in time/, 0);
    },
  );

  await t.test("an approver stops it with the button, and a bystander can't", async () => {
    const { id, message, ends } = await running("stopped");
    assert.match(await sendCommand(testEnv, dev, `canary stop ${id}`), /Only its requester or its approvers/);
    await pressLabel(testEnv, ben, message, "Stop");
    await ends(/Went back.*ben stopped it/, 0);
  });

  await t.test(
    "Guarantee (delivery): A canary still rolls back after a restart, even if its last write is unconfirmed and its requester has signed out",
    async () => {
      const { ends } = await running("orphan");
      cluster.failNext({ method: "PATCH", path: /orphan$/ }, { dropReplyAfterEffect: true });
      await pass(5 * minute);
      await until(testEnv, () => galleryPercent(objects, "orphan") === 100);
      await testEnv.stopBot();
      links.delete(ana);
      clock.jump(60 * minute);
      await testEnv.startBot({ clock, pace: noRateLimit });
      await ends(/Went back/, 0);
      links.set(ana, linkOf("ana@acme.example", ["readers"]));
    },
  );

  await t.test(
    "Guarantee (delivery): A canary rolls back on a cancellation, its requester's sign-out, a freeze or a halt",
    async () => {
      const cancelled = await running("cancelled");
      await sendCommand(testEnv, ana, `cancel ${cancelled.id}`);
      await cancelled.ends(/Went back/, 0);
      const left = await running("left");
      links.delete(ana);
      await pass(minute);
      await left.ends(/Went back.*sign/, 0);
      links.set(ana, linkOf("ana@acme.example", ["readers"]));
      const frozen = await running("frozen");
      await requestAndComplete(testEnv, ana, "freeze production/storefront for 1h because of the sale");
      await nextLook();
      await frozen.ends(/Went back.*frozen/, 0);
      await pass(61 * minute);
      const halted = await running("halted");
      await sendCommand(testEnv, ana, "halt because of a test");
      await waitForPost(testEnv, "#general", /Halt all.*is done and verified/i);
      await nextLook();
      await halted.ends(/Went back.*All changes are halted/, 0);
    },
  );

  await testEnv.stopBot();
  const codes = (await testEnv.records()).map(({ code }) => code).filter((code) => code.startsWith("canary."));
  assert.deepEqual(codes, ["canary.step", "canary.passed", "canary.stopped", "canary.step"]);
  assert.ok(writesOf(cluster).every(({ impersonated }) => impersonated?.user === "oidc:ana@acme.example"));
  assert.deepEqual(slackViolationsOf(testEnv.slack), []);
});
