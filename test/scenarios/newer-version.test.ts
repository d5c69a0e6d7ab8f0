// Tests that an old replica leaves work that it does not understand to newer replicas during an upgrade.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { idOf, until } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, type TestEnv, withStore, writesOf } from "../support/test-env.ts";

/** As if a version with another meaning of the verb had planned it. */
function planned({ directory }: TestEnv, schema: number): Promise<void> {
  return withStore(directory, (store) =>
    store.transact(async (tx) => {
      const [request = assert.fail("no request")] = await tx.requests.list({ limit: 1 });
      const next = { ...request, plan: { ...request.plan, schema }, revision: request.revision + 1 };
      assert.ok(await tx.requests.replace(next, request.revision));
    }),
  );
}

test("what a newer version planned waits for it, and is neither done nor given up here", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "restart cart because it hangs");
  await testEnv.stopBot();
  await planned(testEnv, 2);
  await testEnv.startBot();
  await approve(testEnv, ben, card);
  await until(testEnv, card, "aiting for a replica of another version");
  assert.equal(writesOf(testEnv.cluster).length, 0);
  await testEnv.stopBot();
  await planned(testEnv, 1);
  await testEnv.startBot();
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.ok(writesOf(testEnv.cluster).every(({ userAgent }) => userAgent.includes(idOf(card))));
});
