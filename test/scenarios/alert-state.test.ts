// Tests the bot's view of alert state, with a fake Alertmanager and without one.

import assert from "node:assert/strict";
import { test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { buildClusterScope } from "../../src/core/config/covered-clusters.ts";
import { hasAlertEnded, listAlerts } from "../../src/features/incidents/record/alert-sources.ts";
import { alertmanager } from "../../src/integrations/alertmanager/index.ts";
import { alertSource } from "../../src/integrations/alertmanager/system.ts";
import { alertStory, deliver, relaxedByAlerts, summaryOf } from "../support/alert-story.ts";
import { cardOf, requestIn } from "../support/chat.ts";
import { alertOn, lineOf, startIncidentTestEnv, waitForPost } from "../support/incidents.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana } from "../support/test-env.ts";

test("alerts are checked against Alertmanager", async (t) => {
  const { url, ca, answer } = await serveFake(t, await loadFake(alertmanager), "nothing");
  const server = { url, allowPrivateNetwork: true, caFile: writeTemporaryFile(t, "ca.pem", ca) };
  const testEnv = await startIncidentTestEnv(t, { config: relaxedByAlerts(server) });
  const headers = { "content-type": "application/json" };
  await alertStory(
    t,
    testEnv,
    async (method, path, body) => answer({ method, path, body, headers, query: new URLSearchParams() }).body,
  );
});

test("Guarantee (incidents): The bot never treats an alert as resolved because Alertmanager has just restarted or is unreachable", () => {
  const known = { key: "f1@5", incident: "inc-1", isFiring: true, name: "Slow", heardAt: 0, listedBy: "am 1000" };
  const empty = (askedAt: number, startedAt: [string, number][]) =>
    hasAlertEnded(known, { askedAt, firing: new Map(), startedAt: new Map(startedAt), isComplete: true });
  assert.equal(empty(2_000, [["am", 1_000]]), true);
  assert.equal(empty(60_000, [["am", 50_000]]), false);
  assert.equal(empty(350_000, [["am", 50_000]]), true);
  assert.equal(empty(350_000, [["other", 1_000]]), false);
});

test("a listed alert gets its cluster by the webhook's label and aliases", async () => {
  const known = ["production", "staging"];
  const alert = { fingerprint: "f1", labels: { alertname: "Slow", site: "fra" }, annotations: {}, since: 5 };
  const source = alertSource({ alerts: async () => [alert], startedAt: async () => 1 });
  const { firing } = await listAlerts({
    clock: { now: () => 10 },
    inForce: () => ({ incidents: { alerts: { clusterLabel: "site", clusterAliases: { fra: "staging" } } } }),
    clusters: { all: () => known.map((name) => ({ name })) },
    systems: {
      signals: () => [{ key: "alertmanager", signals: { source } }],
      instances: () => [{ clusterScope: buildClusterScope({}, known) }],
    },
  });
  assert.equal(firing.get("f1")?.alert.cluster, "staging");
});

test("without an Alertmanager to ask", async (t) => {
  const testEnv = await startIncidentTestEnv(t, { config: relaxedByAlerts() });
  const down = alertOn("search", { alertname: "CheckoutDown" });
  const room = "#inc-1-search";
  const cardFor = async (replicas: number) => {
    await testEnv.slack.as(ana).command(room, "/ops", `scale search ${replicas}`);
    const asked = await waitForPost(
      testEnv,
      room,
      new RegExp(`Scale search.* to ${replicas} replicas.*Its card is in`),
    );
    return lineOf(await cardOf(testEnv, requestIn(lineOf(asked))));
  };

  await t.test(
    "Guarantee (incidents): If the bot has no Alertmanager to query, an alert relaxes rules for one hour after its last delivery",
    async () => {
      await deliver(testEnv, { alerts: [down] });
      await waitForPost(testEnv, room, /P0/);
      await testEnv.slack.as(ana).join(room);
      assert.match(await cardFor(4), /Relaxed by rule p0/);
      await testEnv.idle();
      testEnv.clock.jump(3_600_000);
      assert.match(await cardFor(5), /no delivery has confirmed it in the last hour/);
      await deliver(testEnv, { alerts: [down] });
      assert.match(await cardFor(6), /Relaxed by rule p0/);
    },
  );

  await t.test("a copy soon after the end is ignored, and a later one counts without powers", async () => {
    await deliver(testEnv, { alerts: [{ ...down, status: "resolved" }] });
    await deliver(testEnv, { alerts: [down] });
    await testEnv.idle();
    assert.match(await summaryOf(testEnv, "inc-1"), /0 of 1 firing/);
    testEnv.clock.jump(120_000);
    await deliver(testEnv, { alerts: [down] });
    assert.match(await summaryOf(testEnv, "inc-1"), /1 of 1 firing/);
    assert.match(await cardFor(7), /Rule p0 does not apply/);
  });
});
