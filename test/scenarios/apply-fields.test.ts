// Tests through the whole bot that what the server assigns voids no vote, and that a rollback leaves no conflict.
import assert from "node:assert/strict";
import { test } from "node:test";
import { containerNames, deployment } from "../commands/apply/fields-stage.ts";
import {
  approve,
  cardOf,
  messageText,
  oneApproval,
  requestChange,
  requestIn,
  waitForCardText,
} from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben } from "../support/test-env.ts";

const testEnv = await sharedTestEnv({ config: oneApproval });
await testEnv.startBot({ pace: noRateLimit });

const request = async (manifest: object) =>
  cardOf(testEnv, requestIn(await sendManifest(testEnv, ana, { command: "apply", manifest })));

async function finish(card: Awaited<ReturnType<typeof request>>): Promise<void> {
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
}

const object = (kind: string, name: string, spec: object) => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "shop" },
  spec,
});

test("a new Service keeps its votes when another one gets the address of its dry run", async () => {
  const earlier = await request(object("Service", "earlier", { ports: [{ port: 80 }] }));
  await finish(await request(object("Service", "later", { ports: [{ port: 80 }] })));
  await finish(earlier);
});

test("a plain Pod is created", async () => {
  await finish(await request(object("Pod", "tool", { containers: [{ name: "tool", image: "tool:1" }] })));
});

test("after a rollback, the card of the next apply names the old sidecar, and the apply removes it", async () => {
  const release = (image: string, sidecar: string) =>
    deployment("shop", "orders-api", { app: { image }, sidecars: [sidecar], pod: { nodeSelector: {} } });
  await finish(await request(release("app:1", "old-proxy")));
  await finish(await request(release("app:2", "new-proxy")));
  await finish(await requestChange(testEnv, ana, "rollback shop/orders-api"));

  const card = await request(release("app:3", "new-proxy"));
  assert.match(messageText(card), /Removes containers\[old-proxy\] from Deployment orders-api, set by an earlier/);
  await finish(card);
  const live = testEnv.cluster.objects.get({ kind: "Deployment", namespace: "shop", name: "orders-api" });
  assert.deepEqual(containerNames(JSON.parse(JSON.stringify(live))), ["app", "new-proxy"]);
});
