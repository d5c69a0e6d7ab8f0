// Tests that Alertmanager's webhook opens incidents, and that an alert storm opens only a few.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import {
  alertOn,
  declareIncident,
  lineOf,
  startIncidentTestEnv,
  until,
  waitForPost,
  webhookToken,
} from "../support/incidents.ts";
import { accountUser } from "../support/runbooks.ts";
import { slackClock } from "../support/slack-clock.ts";
import { ana, ben, writesOf } from "../support/test-env.ts";

test("alerts by the webhook", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  const { slack, fire } = testEnv;
  const show = async (number: number) =>
    (await sendCommand(testEnv, ana, `incident show inc-${number}`)).replaceAll(/\s+/g, " ");
  const room = "#inc-1-checkout";
  const annotations = {
    summary: "31% of requests fail <!channel>",
    runbook_url: "https://wiki.example/errors",
    dashboard: "javascript:alert(1)",
  };
  const first = alertOn("checkout", {}, { annotations });

  await t.test("Guarantee (incidents): An alert sent without the webhook's token opens no incident", async () => {
    for (const token of ["", "guess", `${webhookToken}x`]) assert.equal(await fire([first], token), 401);
    assert.equal(await fire([first, { status: "firing" }]), 400);
    assert.match(await show(1), /There is no incident/);
  });

  await t.test(
    "Guarantee (incidents): The bot reads an alert's evidence as the configured automation account, and leaves the suggested fix for a person to request",
    async () => {
      testEnv.cluster.forgetRequests();
      assert.equal(await fire([first]), 200);
      await waitForPost(testEnv, room, /P1 checkout: 31% of requests fail.*The severity is a proposal/);
      await waitForPost(testEnv, room, /checkout is failing.*Roll back to 41.*Not affected/);
      assert.doesNotMatch((await waitForPost(testEnv, room, /Alert HighErrorRate.*Runbook/)).text, /<!channel>/);
      await until(testEnv, () => slack.channel(room).members.includes(ben) && slack.channel(room).bookmarks.length > 0);
      assert.deepEqual(
        slack.channel(room).bookmarks.map(({ title }) => title),
        ["Runbook"],
      );
      const logs = testEnv.cluster.requests().filter(({ path }) => path.endsWith("/log"));
      assert.deepEqual([...new Set(logs.map(({ impersonated }) => impersonated?.user))], [accountUser]);
      assert.deepEqual(writesOf(testEnv.cluster), []);
      assert.doesNotMatch(await sendCommand(testEnv, ana, "approvals"), /Roll back/);
    },
  );

  await t.test(
    "Guarantee (incidents): 10,000 alerts of one service open one incident, however often they are sent",
    async () => {
      const storm = Array.from({ length: 10_000 }, (_, index) =>
        alertOn("cart", { instance: `n${index}` }, { fingerprint: `f${index}` }),
      );
      assert.deepEqual(await Promise.all([fire(storm), fire(storm.slice(9_000))]), [200, 200]);
      assert.match(await show(2), /10000 of 10000 firing/);
      assert.match(await show(3), /There is no incident/);
    },
  );

  await t.test(
    "three services have three incidents that are linked, and a merged one sends its alerts on",
    async () => {
      await fire([alertOn("payments"), first]);
      assert.match(await show(1), /1 of 1 firing.*Linked: inc-2, inc-3/);
      assert.match(await show(3), /Linked: inc-2, inc-1/);
      await waitForPost(testEnv, "#inc-3-payments", /Lead:/);
      assert.match(await sendCommand(testEnv, ana, "incident merge inc-3 into inc-1"), /Merged/);
      await waitForPost(testEnv, "#inc-3-payments", new RegExp(`Go on in ${slack.channel(room).id}`));
      await fire([alertOn("payments", { alertname: "CheckoutDown" })]);
      assert.match(
        await show(1),
        /P1.*3 of 3 firing.*is a proposal.*Includes inc-3/,
        "a listed alert of another service sets nothing",
      );
      assert.match(await sendCommand(testEnv, ana, "incident timeline inc-1"), /\(inc-3\) Alert HighErrorRate began/);
    },
  );

  await t.test("a listed alert sets the severity, and the end of all alerts ends nothing", async () => {
    const down = alertOn("checkout", { alertname: "CheckoutDown" });
    await fire([down]);
    assert.match(await show(1), /P0.*Alert CheckoutDown set the severity/);
    const ended = [first, down, alertOn("payments"), alertOn("payments", { alertname: "CheckoutDown" })].map((one) => ({
      ...one,
      status: "resolved",
    }));
    await Promise.all([fire(ended), fire(ended)]);
    await waitForPost(testEnv, room, /No alert of inc-1 fires any more/);
    assert.match(await show(1), /Who leads.*0 of 4 firing/);
  });

  await t.test(
    "after its incident a known alert opens none, also after a restart, and a new start of it does",
    async () => {
      await sendCommand(testEnv, ana, "incident resolve inc-1");
      await testEnv.stopBot();
      await testEnv.start();
      await fire([first]);
      assert.match(await show(4), /There is no incident/);
      await fire([{ ...first, startsAt: new Date().toISOString() }]);
      assert.match(await show(4), /P1 checkout/);
    },
  );

  await t.test("an outage does not hide in a private incident", async () => {
    await declareIncident(testEnv, "search leaks data --private");
    await fire([alertOn("search")]);
    assert.doesNotMatch(lineOf(await waitForPost(testEnv, "#inc-6-search", /Lead:/)), /inc-5/);
  });

  await t.test("a new start of an alert ends its earlier one, whose end Alertmanager never sends", async () => {
    const again = alertOn("search", {}, { startsAt: new Date().toISOString() });
    await fire([again]);
    await fire([alertOn("search", {}, { status: "resolved", startsAt: "2020-01-01T00:00:00Z" })]);
    assert.match(await show(6), /1 of 2 firing/);
    await fire([{ ...again, status: "resolved" }]);
    await waitForPost(testEnv, "#inc-6-search", /No alert of inc-6 fires any more/);
  });

  await t.test("odd labels and times still open an incident with its alert", async () => {
    const labels = { alertname: "__proto__", cluster: "--share <!here>", namespace: "a b", severity: "constructor" };
    assert.equal(await fire([alertOn("odd", labels, { startsAt: "0001-01-01T00:00:00Z" })]), 200);
    await waitForPost(testEnv, "#inc-7-odd", /Alert .*proto.*Since/);
    await waitForPost(testEnv, "#inc-7-odd", /There is no diagnosis/);
  });

  await t.test("an alert's dashboard is linked and bookmarked beside its runbook", async () => {
    await fire([alertOn("mail", {}, { annotations: { ...annotations, dashboard: "https://grafana.example/d/mail" } })]);
    await waitForPost(testEnv, "#inc-8-mail", /Alert HighErrorRate.*Runbook.*Dashboard/);
    await until(testEnv, () => slack.channel("#inc-8-mail").bookmarks.length === 2);
    assert.deepEqual(
      slack.channel("#inc-8-mail").bookmarks.map(({ link }) => link),
      ["https://wiki.example/errors", "https://grafana.example/d/mail"],
    );
  });
});

test("Guarantee (incidents): Forty simultaneous incidents stay within Slack's rate limit, and each gets its channel", async (t) => {
  let now = () => Date.now();
  const testEnv = await startIncidentTestEnv(t, {
    slack: { limits: "on", clock: { ...slackClock, now: () => now() } },
  });
  const { slack, clock } = testEnv;
  now = () => clock.now();
  const names = Array.from({ length: 40 }, (_, index) => `app${index + 1}`);
  const incidentChannels = () => names.flatMap((name, index) => slack.channel(`#inc-${index + 1}-${name}`) ?? []);
  await testEnv.fire(names.map((name) => alertOn(name, { cluster: "elsewhere" })));
  await until(
    testEnv,
    () => slack.calls().filter(({ method }) => method === "conversations.create").length > incidentChannels().length,
  );
  assert.ok(incidentChannels().length < 40);
  await until(testEnv, () => slack.directMessages(ben).length > 0);
  const hand = setInterval(() => clock.jump(3_000), 100);
  t.after(async () => clearInterval(hand));
  const isReady = ({ id, members }) =>
    members.includes(ben) && slack.messages(id).some(({ text }) => /^inc-\d+: P1/.test(text));
  await slack
    .waitUntil(() => incidentChannels().filter(isReady)[39], "forty channels", 90_000)
    .finally(() => clearInterval(hand));
  assert.ok(names.every((name, index) => slack.channel(`#inc-${index + 1}-${name}_2`) === undefined));
});
