// A shared scenario that checks the bot's alert state against a fake or a real Alertmanager.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { stringify } from "yaml";
import { approve, cardOf, requestIn, sendCommand, waitForCardText } from "./chat.ts";
import { lineOf, type startIncidentTestEnv, waitForPost, webhookToken, withIncidents } from "./incidents.ts";
import { longPause } from "./pause.ts";
import { ana, ben, finn, writesOf } from "./test-env.ts";

type IncidentTestEnv = Awaited<ReturnType<typeof startIncidentTestEnv>>;
type Call = (method: string, path: string, body?: object) => Promise<unknown>;

const relaxed = {
  name: "p0",
  when: { actions: "change", severity: "P0" },
  replaces: "two-people",
  approvals: { count: 1, from: "payments-leads" },
};

export const relaxedByAlerts = (alertmanager?: object) => (text: string) =>
  withIncidents({}, [relaxed])(text) + (alertmanager ? stringify({ alertmanager: [alertmanager] }) : "");

export async function deliver(testEnv: IncidentTestEnv, body: object): Promise<void> {
  const headers = { authorization: `Bearer ${webhookToken}`, connection: "close" };
  const answer = await fetch(testEnv.webhookUrl(), { method: "POST", headers, body: JSON.stringify(body) });
  assert.equal(await answer.text(), "ok\n");
}

export const summaryOf = async (testEnv: IncidentTestEnv, id: string) =>
  (await sendCommand(testEnv, ana, `incident show ${id}`)).replaceAll(/\s+/g, " ");

/** The story posts the deliveries itself, so that it can hold one back, as a silence does, or send one late. */
export async function alertStory(t: TestContext, testEnv: IncidentTestEnv, call: Call): Promise<void> {
  const startsAt = new Date(Date.now() - 60_000).toISOString();
  const set = (labels: object, endsInMs: number) =>
    call("POST", "/api/v2/alerts", [{ labels, startsAt, endsAt: new Date(Date.now() + endsInMs).toISOString() }]);
  const fires = async (alertname: string, service: string) => {
    const labels = { alertname, service, namespace: "shop" };
    await set(labels, 3_600_000);
    const listed = await call("GET", "/api/v2/alerts");
    const { fingerprint } = listed.find((one) => one.labels.alertname === alertname && one.labels.service === service);
    return { labels, fingerprint, startsAt, status: "firing" };
  };
  const ends = ({ labels }) => set(labels, -1_000);
  const resolved = (alert: object) => ({ ...alert, status: "resolved" });
  /** Lets the bot's periodic check fall due until the summary says so. */
  const checked = async (id: string, says: RegExp) => {
    for (let tries = 0; tries < 100 && !says.test(await summaryOf(testEnv, id)); tries += 1) {
      testEnv.clock.jump(31_000);
      await longPause();
    }
    assert.match(await summaryOf(testEnv, id), says);
  };
  const queue = await fires("QueueGrows", "cart");

  await t.test(
    "Guarantee (incidents): An alert that fires again with the same start time counts as firing, but a late duplicate delivery changes nothing",
    async () => {
      await deliver(testEnv, { alerts: [queue] });
      await ends(queue);
      await deliver(testEnv, { alerts: [resolved(queue)] });
      await deliver(testEnv, { alerts: [queue] });
      assert.match(await summaryOf(testEnv, "inc-1"), /0 of 1 firing/);
      await deliver(testEnv, { alerts: [await fires("QueueGrows", "cart")] });
      assert.match(await summaryOf(testEnv, "inc-1"), /1 of 1 firing/);
      await deliver(testEnv, { alerts: [resolved(queue)] });
      assert.match(await summaryOf(testEnv, "inc-1"), /1 of 1 firing/, "a late copy of its end");
    },
  );

  await t.test(
    "Guarantee (incidents): An incident tracks a silenced alert as it resolves or fires again, and leaves another sender's alert firing",
    async () => {
      await deliver(testEnv, {
        alerts: [{ ...queue, fingerprint: "0ther", labels: { ...queue.labels, alertname: "Foreign" } }],
      });
      const endsAt = new Date(Date.now() + 3_600_000).toISOString();
      const matchers = [{ name: "alertname", value: "QueueGrows", isRegex: false, isEqual: true }];
      await call("POST", "/api/v2/silences", { matchers, startsAt, endsAt, createdBy: "ana", comment: "known" });
      await ends(queue);
      await checked("inc-1", /1 of 2 firing/);
      await waitForPost(testEnv, "#inc-1-cart", /Lead:/);
      await fires("QueueGrows", "cart");
      await checked("inc-1", /2 of 2 firing/);
    },
  );

  await t.test(
    "Guarantee (incidents): A request that an alert relaxed does not run once Alertmanager has dropped that alert",
    async () => {
      const down = await fires("CheckoutDown", "search");
      await deliver(testEnv, { alerts: [down] });
      const room = "#inc-2-search";
      await waitForPost(testEnv, room, /P0/);
      await testEnv.slack.as(ana).join(room);
      await testEnv.slack.as(ana).command(room, "/ops", "scale search 4");
      const card = await cardOf(
        testEnv,
        requestIn(lineOf(await waitForPost(testEnv, room, /Scale search.*Its card is in/))),
      );
      assert.match(lineOf(card), /Relaxed by rule p0/);
      assert.match(await sendCommand(testEnv, ana, "halt because of a test"), /r-/);
      await waitForPost(testEnv, "#general", /done and verified/);
      await approve(testEnv, ben, card);
      await waitForCardText(testEnv, card, /is approved/);
      await ends(down);
      const unhalt = await cardOf(testEnv, requestIn(await sendCommand(testEnv, ana, "unhalt because it is over")));
      for (const user of [ben, finn]) await approve(testEnv, user, unhalt);
      assert.match(
        await waitForCardText(testEnv, card, /waits to be approved/),
        /does not list it as firing|has stopped firing/,
      );
      assert.deepEqual(writesOf(testEnv.cluster), []);
    },
  );

  await t.test(
    "Guarantee (incidents): A truncated Alertmanager delivery never makes the bot report that all alerts are resolved",
    async () => {
      const [sent, leftOut] = [await fires("Slow", "mail"), await fires("Slower", "mail")];
      const group = { groupKey: '{}:{service="mail"}', truncatedAlerts: 1 };
      await deliver(testEnv, { ...group, alerts: [sent] });
      await deliver(testEnv, { ...group, alerts: [resolved(sent)] });
      await waitForPost(testEnv, "#inc-3-mail", /1 of the 1 delivered/);
      await ends(sent);
      await deliver(testEnv, { ...group, alerts: [resolved(sent)] });
      await checked("inc-3", /0 of the 1 delivered firing; Alertmanager left more out/);
      await waitForPost(testEnv, "#inc-3-mail", /0 of the 1 delivered/);
      assert.doesNotMatch(testEnv.slack.messages("#inc-3-mail").map(lineOf).join(), /fires any more/);
      await ends(leftOut);
      await checked("inc-3", /0 of 1 firing/);
      await waitForPost(testEnv, "#inc-3-mail", /No alert of inc-3 fires any more/);
    },
  );

  await t.test(
    "Guarantee (incidents): A delivery with the fingerprint of an alert that fires in another namespace relaxes no rule",
    async () => {
      const real = { alertname: "CheckoutDown", service: "api", namespace: "payments" };
      await set(real, 3_600_000);
      const listed = await call("GET", "/api/v2/alerts");
      const { fingerprint } = listed.find((one) => one.labels.namespace === "payments");
      const labels = { ...real, service: "recommendations", namespace: "shop" };
      await deliver(testEnv, { alerts: [{ labels, fingerprint, startsAt, status: "firing" }] });
      const room = "#inc-4-recommendations";
      await waitForPost(testEnv, room, /P0/);
      await testEnv.slack.as(ana).join(room);
      await testEnv.slack.as(ana).command(room, "/ops", "scale recommendations 4");
      const posted = await waitForPost(testEnv, room, /Scale recommendations.*Its card is in/);
      const card = lineOf(await cardOf(testEnv, requestIn(lineOf(posted))));
      assert.doesNotMatch(card, /Relaxed by rule/);
      assert.match(card, /lists it for another cluster or namespace/);
    },
  );
}
