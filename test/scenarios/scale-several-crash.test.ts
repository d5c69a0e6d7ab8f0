// Tests a bot that dies in the middle of a `scale` of several workloads.

import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { numberAt } from "../../src/core/json/json.ts";
import { approve, idOf, requestChange, waitForCardText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { oneLead, withRules } from "../support/own-rules.ts";
import { faultOnce, isWriteTo, shop, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const rules = [{ name: "shop", when: { actions: "change", namespaces: "shop" }, approvals: oneLead }];
const leaseOverMs = 40_000;

test("a bot that dies at the second of three workloads", async (t) => {
  const env = await startTestEnv(t, { config: withRules(rules) });
  const { cluster } = env;
  let aheadMs = 0;
  const bot = new CrashingBot(env, () => Date.now() + aheadMs);
  t.after(() => bot.end());
  await bot.start();

  const put = (name: string, replicas: number) =>
    cluster.objects.put(deployment({ namespace: "shop", name, image: "registry.acme.example/shop/web:v1", replicas }));
  const counts = (names: readonly string[]) =>
    names.map((name) => numberAt(cluster.objects.get(shop(name)), -1, "spec", "replicas"));

  /** Leaves the bot dead, with the first workload scaled. */
  async function dieAtSecond(names: readonly [string, string, string]) {
    for (const name of names) put(name, 1);
    const card = await requestChange(env, ana, `scale ${names.join(" ")} 2,3,4 -n shop`);
    faultOnce(cluster, isWriteTo(names[1]), { status: 500 }, () => bot.kill());
    await approve(env, ben, card);
    await bot.gone();
    assert.deepEqual(counts(names), [2, 1, 1]);
    aheadMs += leaseOverMs;
    return card;
  }

  await t.test(
    "Guarantee (execution): After a crash, the rest of several workloads is scaled, and none twice",
    async () => {
      const names = ["a1", "a2", "a3"] as const;
      const card = await dieAtSecond(names);
      await bot.start();

      assert.match(
        await waitForCardText(env, card, /failed|done and verified/),
        /3 of 3 workloads have their replicas/,
      );
      assert.deepEqual(counts(names), [2, 3, 4]);
      assert.equal(writesFor(cluster, idOf(card)).filter(isWriteTo("a1")).length, 1);
    },
  );

  await t.test("leaves a workload that somebody scaled meanwhile, and says how far it got", async () => {
    const names = ["b1", "b2", "b3"] as const;
    const card = await dieAtSecond(names);
    put("b3", 7);
    await bot.start(1, { isLast: true });

    assert.match(await waitForCardText(env, card, /failed|done and verified/), /2 of 3/);
    assert.deepEqual(counts(names), [2, 3, 7]);
  });

  await bot.stop();
});
