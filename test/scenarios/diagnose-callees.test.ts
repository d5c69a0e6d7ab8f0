// Tests that the policy holds for what a diagnosis reads beyond its target: a callee in another namespace.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { sendCommand, sendCommandUntilSettled } from "../support/chat.ts";
import { alertOn, startIncidentTestEnv, waitForPost, withIncidents } from "../support/incidents.ts";
import { ana, ben, chloe, dev, finn } from "../support/test-env.ts";

const rules = [
  {
    name: "most",
    when: { actions: ["read", "own"], subjects: [ana, ben, chloe, finn, "account:alerts"] },
    allow: true,
  },
  { name: "only-front", when: { actions: "read", subjects: dev, namespaces: "front" }, allow: true },
  { name: "no-logs", when: { verbs: "logs", namespaces: "shop", subjects: ben }, deny: "No." },
  { name: "no-logs-by-name", when: { verbs: "logs", names: "checkout", subjects: chloe }, deny: "No." },
  { name: "no-diagnosis", when: { verbs: "diagnose", namespaces: "shop", subjects: finn }, deny: "No." },
];
const logged = /PAYMENTS_API_VERSION/;

test("a callee in another namespace", async (t) => {
  const config = (text: string) => stringify({ ...parse(withIncidents()(text)), policy: { rules } });
  const testEnv = await startIncidentTestEnv(t, { config });
  const { objects } = testEnv.cluster;
  await sendCommandUntilSettled(testEnv, ana, "diagnose shop/checkout", /^(?![\s\S]*PAYMENTS_API_VERSION)/);
  const crashing = objects
    .list("Pod", "shop")
    .find(({ spec }) => spec.containers[0].image.endsWith("checkout:v2.42.0"));
  objects.put({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "next", namespace: "shop" },
    spec: { selector: crashing.metadata.labels, ports: [{ port: 80, targetPort: 8080 }] },
  });
  objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "front" } });
  const labels = { app: "kiosk" };
  const containers = [{ name: "app", image: "kiosk:1", env: [{ name: "API_URL", value: "http://next.shop.svc" }] }];
  objects.put({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "kiosk", namespace: "front" },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  });
  const asked = "diagnose production:front/deployment/kiosk";
  assert.match(await sendCommandUntilSettled(testEnv, ana, asked, /^(?![\s\S]*PAYMENTS_API_VERSION)/), logged);

  await t.test("Guarantee (policy): A diagnosis shows no log of a callee whose logs a rule denies", async () => {
    for (const user of [ben, chloe]) {
      const answer = await sendCommand(testEnv, user, `${asked} --why`);
      assert.doesNotMatch(answer, logged);
      assert.match(answer, /exit code 1[\s\S]*You may not read: logs/);
    }
    assert.doesNotMatch(await sendCommand(testEnv, ben, "checks daily production:front"), logged);
  });

  await t.test(
    "Guarantee (policy): A diagnosis follows no call into a namespace that the person may not diagnose",
    async () => {
      for (const user of [finn, dev]) {
        const answer = await sendCommand(testEnv, user, `${asked} --why`);
        assert.doesNotMatch(answer, /checkout/);
        assert.match(answer, /You may not read: services/);
      }
      assert.match(await sendCommand(testEnv, ana, "checks daily production:front"), logged);
      assert.doesNotMatch(await sendCommand(testEnv, finn, "checks daily production:front"), /checkout/);
    },
  );

  await t.test("an incident keeps a cause in another namespace from those who are denied reads there", async () => {
    await testEnv.fire([alertOn("kiosk", { namespace: "front" })]);
    await waitForPost(testEnv, "#inc-1-kiosk", /Likely cause/);
    assert.match(await sendCommand(testEnv, ana, "incident show inc-1"), logged);
    for (const text of ["incident show inc-1", "incident timeline inc-1"])
      assert.match(await sendCommand(testEnv, ben, text), /^(?![\s\S]*PAYMENTS_API_VERSION)[\s\S]*Left out/);
  });
});
