// Tests several requests for one target, and that a result counts as done only after it is read back.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  ask,
  faultOnce,
  idOf,
  isWriteTo,
  rateLimitRefillMs,
  seedDeployment,
  shop,
  until,
  waitForFirstRevision,
  withFastTime,
  writesFor,
} from "../support/scenario-steps.ts";
import { ben, finn, startTestEnv } from "../support/test-env.ts";

const broken = "registry.acme.example/shop/checkout:v2.42.0";

test("a second request waits for the holder by name; a rollback ends the watching; a stuck rollout is not done", async (t) => {
  const testEnv = await startTestEnv(t);
  for (const name of ["locked", "watched", "stuck", "endless"]) seedDeployment(testEnv.cluster, name);
  await waitForFirstRevision(testEnv.cluster, "endless");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const approved = async (command: string, name: string): Promise<Message> => {
    clock.jump(rateLimitRefillMs);
    const card = await ask(testEnv, command, name);
    await testEnv.vote(ben, card, "approve");
    await testEnv.vote(finn, card, "approve");
    return card;
  };
  await t.test(
    "Guarantee (execution): A second change to an object waits for the first, and says which request it is waiting for",
    async () => {
      const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      faultOnce(testEnv.cluster, isWriteTo("locked"), { heldUntil: released.promise }, reached.resolve);
      const second = await ask(testEnv, "scale shop/locked 2", "locked");
      const first = await approved("restart shop/locked", "locked");
      await reached.promise;
      await testEnv.vote(ben, second, "approve");
      await testEnv.vote(finn, second, "approve");
      await until(testEnv, second, `Waiting for ${idOf(first)}, which is changing the same target`);
      assert.equal(writesFor(testEnv.cluster, idOf(second)).length, 0);
      released.resolve();
      await until(testEnv, first, "is done and verified");
      await until(testEnv, second, "is done and verified");
    },
  );
  await t.test("a rollback supersedes a rollout that is still watched", async () => {
    const release = await approved(`set image shop/watched watched=${broken}`, "watched");
    await until(testEnv, release, "written and being checked");
    const back = await approved("rollback shop/watched", "watched");
    await until(testEnv, release, `Superseded by ${idOf(back)}`);
    await until(testEnv, back, "is done and verified");
  });
  await t.test("a rollout over its progress deadline has failed", async () => {
    testEnv.cluster.objects.edit(shop("stuck"), { spec: { progressDeadlineSeconds: 1 } });
    const card = await approved(`set image shop/stuck stuck=${broken}`, "stuck");
    const end = await until(testEnv, card, / failed/);
    assert.match(JSON.stringify(end.blocks), /progress deadline/i);
  });
  await t.test("a rollout that never ends is not confirmed", async () => {
    const card = await approved(`set image shop/endless endless=${broken}`, "endless");
    await until(testEnv, card, "written and being checked");
    clock.jump(20 * 60_000);
    await withFastTime(clock, until(testEnv, card, "its result is not confirmed"));
  });
});
