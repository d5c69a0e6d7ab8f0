// Tests that no request writes the bot's own roles and bindings.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { binding, group, rbac, role, rule, user } from "../commands/bypass/roles.ts";
import { sendCommand } from "../support/chat.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana } from "../support/test-env.ts";

test("Guarantee (kubernetes): The bot plans no change of its own roles and bindings, even for a person who may make it", async (t) => {
  const testEnv = await startLinkedTestEnv(t);
  const labels = { "app.kubernetes.io/managed-by": "countersign-rbac" };
  for (const object of [
    role("all", [rule("*", "*", "*")]),
    binding("all", "all", [user("oidc:ana@acme.example"), user(DEMO_BOT)]),
    binding("shop/approved", "view", [group("countersign:approved:scale")]),
    binding("shop/countersign", "view", [user("somebody")]),
    binding("shop/reader", "view", [user("countersign:secret-reader")]),
    binding("shop/everybody", "view", [group("system:authenticated")]),
    binding("shop/team", "view", [user("somebody")]),
    { ...role("printed", [rule(rbac, "roles", "get")]), metadata: { name: "printed", labels } },
  ])
    testEnv.cluster.objects.put(object as never);
  await testEnv.startBot({ pace: noRateLimit });
  const remove = (target: string) => sendCommand(testEnv, ana, `delete ${target} --dry-run`);
  for (const target of [
    "clusterrolebinding/all",
    "clusterrole/printed",
    "clusterrole/all",
    "shop/rolebinding/everybody",
    "shop/rolebinding/approved",
    "shop/rolebinding/reader",
    "shop/rolebinding/countersign",
  ])
    assert.match(await remove(target), /the bot's own RBAC, which the bot never changes/);
  assert.doesNotMatch(await remove("shop/rolebinding/team"), /own RBAC|may not/);
});
