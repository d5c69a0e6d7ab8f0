// Tests incident drills: who may start one, how it proceeds, and that its fault is always undone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { seedThreeReplicas, startApprovedDrill, withDrills } from "../support/drills.ts";
import {
  alertOn,
  declareIncident,
  startIncidentTestEnv,
  until,
  waitForEphemeral,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { jumpWhenIdle, noRateLimit, replicasOf } from "../support/runbooks.ts";
import { ana, ben, slackViolationsOf, writesOf } from "../support/test-env.ts";

const minute = 60_000;

test("drills on one bot", async (t) => {
  const rules = [
    { name: "anything", when: { verbs: "*" }, allow: true },
    { name: "keep-cart", when: { verbs: "scale", names: "cart" }, deny: "The cart is not scaled." },
  ];
  const config = (text: string) =>
    withDrills(withIncidents({ drills: { targets: { acknowledge: "1m" } } }, rules)(text))
      .replace("verbs: drill start", "verbs: drill start, namespaces: shop")
      .replace(
        "policy:\n",
        "breakglass: { groups: platform, assurance: none, notifyChannels: '#payments', review: { group: security } }\npolicy:\n",
      );
  const testEnv = await startIncidentTestEnv(t, { config });
  const { slack, clock, cluster } = testEnv;

  await t.test(
    "Guarantee (incidents): A drill needs a rule that names it, and rules that restrict its injected change also restrict the drill",
    async () => {
      const [set] = cluster.objects.list("StatefulSet", "data");
      assert.match(
        await sendCommand(testEnv, ana, `drill start service-down data/${set?.metadata.name}`),
        /no policy rule allows it/,
      );
      assert.match(await sendCommand(testEnv, ana, "drill start service-down shop/cart"), /The cart is not scaled/);
      assert.match(await sendCommand(testEnv, ana, "can-i drill-start shop/cart"), /The cart is not scaled/);
      assert.match(
        await sendCommand(testEnv, ana, "drill start service-down shop/search for 3h"),
        /from 1m to 2h, not 3h/,
      );
      const { text } = await requestChange(testEnv, ana, "drill start service-down shop/search");
      assert.match(
        await sendCommand(testEnv, ana, `breakglass ${/r-\w{7}/.exec(text)} because nobody is here to approve it`),
        /A drill is no emergency/,
      );
      assert.deepEqual(writesOf(cluster), []);
    },
  );

  await t.test(
    "Guarantee (incidents): Ending a drill keeps the changes that responders made, and reports their response times",
    async () => {
      const { id, room, card } = await startApprovedDrill(testEnv, "mended", "service-down production/mended");
      assert.match(card, /from 3 to 0 for up to 30m[\s\S]*scales back to 3/);
      assert.match(await sendCommand(testEnv, ana, `incident private ${id}`), /is a drill, so it can't be private/);
      assert.match(await sendCommand(testEnv, ana, "temporary"), /Drill service-down: scale mended/);
      assert.match(await sendCommand(testEnv, ana, "drill start service-down mended"), /is not over yet/);
      await slack.waitForMessage(({ channel, text }) => channel.startsWith("D") && /^Drill: .*on call/.test(text));
      await jumpWhenIdle(testEnv, clock, () => 2 * minute);
      await sendCommand(testEnv, ben, `incident role ${id} lead`);
      await until(testEnv, () => slack.channel(room).members.includes(ana));
      await slack.as(ana).command(room, "/ops", "scale mended 2");
      const fix = await testEnv.card(({ text }) => /^Drill, real change: Scale mended.*waits to be/.test(text));
      await jumpWhenIdle(testEnv, clock, () => 9 * minute);
      await approve(testEnv, ben, fix);
      await until(testEnv, () => replicasOf(testEnv, "mended") === 2);
      await sendCommand(testEnv, ben, `incident resolve ${id}`);
      await waitForPost(
        testEnv,
        room,
        /Results.*✗ acknowledge: \dm.*✓ diagnose: \dm.*✓ mitigate: 1\dm.*✓ recover.*leaves it as it is/,
      );
      assert.equal(replicasOf(testEnv, "mended"), 2);
      assert.match(await sendCommand(testEnv, ana, "drills"), /mended is down[\s\S]*✓ recover/);
      assert.match(await sendCommand(testEnv, ana, `incident reopen ${id}`), /can't be reopened/);
    },
  );

  await t.test(
    "Guarantee (incidents): A real incident ends any drill on its service, and no drill starts there while the incident is open",
    async () => {
      const { room } = await startApprovedDrill(testEnv, "busy", "low-capacity busy");
      assert.equal(replicasOf(testEnv, "busy"), 1);
      const real = await declareIncident(testEnv, "busy is failing");
      await waitForEphemeral(testEnv, ana, /in the channel of a real incident/, () =>
        slack.as(ana).command(real.room, "/ops", "drill start service-down shop/search"),
      );
      await waitForPost(testEnv, room, /The drill has ended. A real incident/);
      assert.match(await sendCommand(testEnv, ana, "drill start service-down busy"), /while a real incident is open/);
      await until(testEnv, () => replicasOf(testEnv, "busy") === 3);
    },
  );

  await t.test("a workload that was created again is left alone", async () => {
    const { room } = await startApprovedDrill(testEnv, "anew");
    cluster.objects.delete({ kind: "Deployment", namespace: "shop", name: "anew" });
    await seedThreeReplicas(testEnv, "anew");
    await sendCommand(testEnv, ben, "drill stop");
    await waitForPost(testEnv, room, /was deleted, so there is nothing to undo/);
  });

  const { room } = await startApprovedDrill(testEnv, "late");
  await testEnv.fire([alertOn("late")]);

  await t.test(
    "Guarantee (incidents): A drill's fault is undone even during a freeze or a halt, and a failed undo is reported and retried",
    async () => {
      await requestAndComplete(testEnv, ana, "freeze production/shop for 2h because of the sale");
      await sendCommand(testEnv, ana, "halt because of a test");
      await waitForPost(testEnv, "#general", /Halt.*is done and verified/i);
      const path = /deployments\/late/;
      const away = { method: "GET", path };
      cluster.failNext(away, { status: 503, times: Infinity });
      await jumpWhenIdle(testEnv, clock, () => 30 * minute);
      await waitForPost(testEnv, "#platform-approvals", /NOT undone yet.*keeps trying/);
      assert.match(await sendCommand(testEnv, ana, "temporary"), /NOT undone yet/);
      away.method = "none";
      await waitForPost(testEnv, room, /Results.*mitigate: not reached.*is back at 3.*pods are ready/);
      assert.equal(replicasOf(testEnv, "late"), 3);
      assert.doesNotMatch(await sendCommand(testEnv, ana, "temporary"), /Drill/);
    },
  );

  await t.test("Guarantee (incidents): Alerts that still fire after a drill open a real incident", async () => {
    await jumpWhenIdle(testEnv, clock, () => 10 * minute);
    await waitForPost(testEnv, "#platform-approvals", /Incident inc-6: P1 Alerts of late still fire/);
    await waitForPost(testEnv, "#inc-6-late", /1 of 1 firing/);
    await testEnv.fire([alertOn("late", {}, { status: "resolved" })]);
    await waitForPost(testEnv, "#inc-6-late", /No alert of inc-6 fires any more/);
  });
  assert.deepEqual(slackViolationsOf(slack), []);
});

test("Guarantee (incidents): A drill's fault is undone with the permissions that injected it, even if its requester is gone", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: withDrills });
  await testEnv.startBot({ pace: noRateLimit });
  const { room } = await startApprovedDrill(testEnv, "left");
  testEnv.links.delete(ana);
  for (const { metadata, subjects } of testEnv.cluster.objects.list("RoleBinding", "shop"))
    if (JSON.stringify(subjects).includes("oidc:readers"))
      testEnv.cluster.objects.delete({ kind: "RoleBinding", namespace: "shop", name: metadata.name });
  await sendCommand(testEnv, ben, "drill stop");
  await waitForPost(testEnv, room, /is back at 3/);
  const callers = writesOf(testEnv.cluster)
    .filter(({ done }) => done)
    .map(({ impersonated }) => `${impersonated?.user} ${impersonated?.groups}`);
  const caller = "oidc:ana@acme.example oidc:readers,countersign:approved:drill-start,system:authenticated";
  assert.deepEqual(callers, [caller, caller]);
});
