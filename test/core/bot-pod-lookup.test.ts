// Tests how a pod is compared with the bots that the cluster lists in its namespace.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuseBotPod } from "../../src/core/kube/bot-pods.ts";
import { refuse } from "../../src/core/refusal.ts";
import { refusedAs } from "../commands/make.ts";

const podWith = (serviceAccountName, secretProviderClass) => ({
  spec: { serviceAccountName, volumes: [{ name: "keys", csi: { volumeAttributes: { secretProviderClass } } }] },
});
const bot = { metadata: { name: "ops" }, spec: { template: podWith("ops", "ops-keys") } };

function check(pod, listed) {
  const cluster = { kindOf: async () => ({ resource: "deployments" }), list: async () => listed };
  return refuseBotPod({ as: () => ({ get: () => cluster }) }, { cluster: "production", namespace: "tools" }, pod);
}

test("a pod is refused if it shares an account or a SecretProviderClass with a listed bot", async () => {
  const listed = { items: [bot] };
  assert.equal(await check(podWith("cart", "cart-keys"), listed), null);
  assert.match(refusedAs(await check(podWith("ops", "cart-keys"), listed)), /^denied-by-policy: .*service account ops/);
  assert.match(
    refusedAs(await check(podWith("cart", "ops-keys"), listed)),
    /^denied-by-policy: .*SecretProviderClass ops-keys/,
  );
});

test("every pod is refused if the list of bots is incomplete", async () => {
  const refusal = await check(podWith("cart", "cart-keys"), { items: [bot], next: "page-2" });
  assert.match(refusedAs(refusal), /^denied-by-policy: .*more than 50 bots/);
});

test("a bot's own pod is refused as such, also while the bots can't be listed", async () => {
  const unreachable = refuse("cluster-unreachable", "The cluster did not answer.", "Try again.");
  const refusal = await check(podWith("countersign", "keys"), unreachable);
  assert.match(refusedAs(refusal), /^denied-by-policy: .*part of a Countersign bot/);
});
