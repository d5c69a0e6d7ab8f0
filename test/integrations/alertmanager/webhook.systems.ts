// Tests the alert webhook with Debian's Alertmanager and the receiver from docs/use/incidents/incidents.md.
import assert from "node:assert/strict";
import { test } from "node:test";
import { alertStory, relaxedByAlerts } from "../../support/alert-story.ts";
import { sendCommand } from "../../support/chat.ts";
import { startIncidentTestEnv, waitForPost, webhookToken } from "../../support/incidents.ts";
import { ana } from "../../support/test-env.ts";
import { startAlertmanager } from "./server.ts";

test("a real alert opens one incident, a second one joins it, and its end is heard", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  const url = await startAlertmanager(t, {
    route: { receiver: "countersign", group_wait: "1s", group_interval: "1s", repeat_interval: "1s" },
    receivers: [
      {
        name: "countersign",
        webhook_configs: [{ url: testEnv.webhookUrl(), http_config: { authorization: { credentials: webhookToken } } }],
      },
    ],
  });
  const room = "#inc-1-checkout";
  await waitForPost(testEnv, room, /P1 checkout: 12% of requests fail.*1 of 1 firing/);
  await waitForPost(testEnv, room, /Roll back to 41/);
  const alert = { labels: { alertname: "CheckoutDown", service: "checkout" }, startsAt: new Date().toISOString() };
  const send = (one: object) =>
    fetch(`${url}/api/v2/alerts`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify([one]),
    });
  await send(alert);
  await waitForPost(testEnv, room, /P0.*2 of 2 firing.*Alert CheckoutDown set the severity/);
  await send({ ...alert, endsAt: new Date().toISOString() });
  await waitForPost(testEnv, room, /1 of 2 firing/);
  assert.match(await sendCommand(testEnv, ana, "incident show inc-2"), /There is no incident/);
});

test("the bot's alerts are checked against the real Alertmanager", async (t) => {
  const real = await startAlertmanager(t);
  const server = { url: real, allowPrivateNetwork: true };
  const testEnv = await startIncidentTestEnv(t, { config: relaxedByAlerts(server) });
  await alertStory(t, testEnv, async (method, path, body) => {
    const headers = { "content-type": "application/json" };
    const answer = await fetch(real + path, { method, headers, body: body && JSON.stringify(body) });
    const text = await answer.text();
    assert.equal(answer.status, 200, text);
    return text && JSON.parse(text);
  });
});
