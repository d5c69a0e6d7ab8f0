// Tests that `changes` lists each change once with its author, within the user's rights, also after a restart.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { approve, oneApproval, requestAndComplete, sendCommand, waitForCardText } from "../support/chat.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

/** As somebody does with kubectl, past the bot. */
async function edit({ cluster }: TestEnv, path: string, body: JsonObject): Promise<void> {
  const answer = await fetch(`${cluster.url}${path}?fieldManager=kubectl-edit`, {
    method: "PATCH",
    headers: { authorization: "Bearer token-of-admin", "content-type": "application/merge-patch+json" },
    body: JSON.stringify(body),
  });
  assert.equal(answer.status, 200, await answer.text());
}

const settings = "/api/v1/namespaces/shop/configmaps/checkout-settings";
const scaling = /Scale cart in shop on production from 3 to 5 replicas, by U0ANA0001 r-/;
const edited = /ConfigMap checkout-settings was changed, by kubectl-edit/;

/** The answer as people read it, once the watches have caught up. */
const changes = async (testEnv: TestEnv, what: string): Promise<string> => {
  await testEnv.idle();
  return (await sendCommand(testEnv, ana, `changes ${what}`)).replaceAll("\n", "");
};

test("changes by kubectl and by the bot stand in one list, each once, and outlive a restart", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot();
  await changes(testEnv, "shop");
  const container = { name: "search", image: "search:v9", envFrom: [{ configMapRef: { name: "checkout-settings" } }] };
  await edit(testEnv, "/apis/apps/v1/namespaces/shop/deployments/search", {
    spec: { template: { spec: { containers: [container] } } },
  });
  await edit(testEnv, settings, { data: { PAYMENTS_URL: "https://not-to-be-seen.example" } });
  await requestAndComplete(testEnv, ana, "scale shop/sts/cart 5 because of the sale");
  const seen = await changes(testEnv, "shop");
  assert.match(seen, scaling);
  assert.match(seen, edited);
  assert.match(seen, /Seen without a gap since/);
  assert.doesNotMatch(seen, /was scaled/, "the bot's own change is told once");
  assert.doesNotMatch(seen, /not-to-be-seen|PAYMENTS_URL/);
  const search = await changes(testEnv, "shop/search");
  assert.match(search, /Deployment search got a new image: search:\S+ → v9, by kubectl-edit/);
  assert.match(search, edited, "its pods use this ConfigMap");
  assert.doesNotMatch(await changes(testEnv, "shop/payments"), /checkout-settings|cart/);

  await testEnv.stopBot();
  await testEnv.startBot();
  const again = await changes(testEnv, "shop");
  assert.match(again, scaling);
  assert.equal(again.match(new RegExp(edited, "g"))?.length, 1);
  assert.doesNotMatch(again, /was scaled/);
  assert.match(again, /Before that, changes may be missing/);
});

test("what is applied is told as its request alone, however many writes it takes", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot();
  await changes(testEnv, "shop");
  const { slack } = testEnv;
  for (const value of ["one", "two"]) {
    await slack.as(ana).command("#general", "/ops", "apply because of the sale");
    await slack.waitForModal(ana);
    const metadata = "metadata: {name: flags, namespace: shop}";
    await slack.as(ana).submit({ manifest: `apiVersion: v1\nkind: ConfigMap\n${metadata}\ndata: {value: ${value}}\n` });
    const card = await testEnv.card(({ text }) => / waits/.test(text));
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  }
  const seen = await changes(testEnv, "shop");
  assert.equal(seen.match(/by U0ANA0001 r-/g)?.length, 2, seen);
  assert.doesNotMatch(seen, /ConfigMap flags was/);
});

test("Guarantee (kubernetes): The “changes” command shows a person only the objects that the cluster lets them list", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { rbac: ["--namespaces", "shop", "--watch-secrets"] });
  await testEnv.startBot();
  await changes(testEnv, "shop");
  await edit(testEnv, "/api/v1/namespaces/shop/secrets/checkout-database", { metadata: { labels: { a: "b" } } });
  await edit(testEnv, "/apis/apps/v1/namespaces/data/deployments/etl", { spec: { replicas: 5 } });
  await edit(testEnv, settings, { data: { a: "b" } });
  await testEnv.idle();
  const seen = await sendCommand(testEnv, ana, "changes production:");
  assert.match(seen, /shop\/checkout-settings/);
  assert.doesNotMatch(seen, /checkout-database|etl/);
  assert.match(seen, /You may not list: .*secrets/);
});
