// Tests a policy that accepts approvals from anybody: every full member may approve, except the requester.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ask, errorsOf, until } from "../support/scenario-steps.ts";
import { dev, startTestEnv } from "../support/test-env.ts";

test("what anybody may countersign is asked, says so, and runs when somebody of no group countersigned it", async (t) => {
  const config = (text: string): string => {
    const asked = "        count: 2\n        from: [payments-leads, platform]";
    assert.ok(text.includes(asked));
    return text.replace(asked, "        count: 1");
  };
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const card = await ask(testEnv, "scale shop/payments 5", "payments");
  await until(testEnv, card, "1 approval from anybody (everybody but the requester can approve");
  await testEnv.vote(dev, card, "approve");
  await until(testEnv, card, "is done and verified", 10_000);
  assert.deepEqual(errorsOf(testEnv), []);
});
