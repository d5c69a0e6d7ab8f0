// F1 for grant tokens: a bot killed between intent and binding issues one working token, never stored in clear.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import type { RequestId } from "../../src/core/ids.ts";
import type { CrashPoint } from "../support/bot-child.ts";
import { approve, idOf, requestChange, waitForCardText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { bindingOf, clusterNames, clusterNamesOf, seedCatalogue, withCatalogue } from "../support/grants.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { storeFilesWithToken } from "../support/stored-tokens.ts";
import { ana, ben, chloe, startTestEnv } from "../support/test-env.ts";

/** The longest lease and a little more: the next start may take over at once. */
const overALease = 31_000;

const points: readonly CrashPoint[] = [
  { when: "after", word: "/token", times: 1 },
  { when: "before", word: "grant_tokens", times: 1 },
  { when: "after", word: "grant_tokens", times: 1 },
  { when: "before", word: "grant.activated", times: 1 },
  { when: "after", word: "grant.activated", times: 1 },
];

test("killed while a token is made, the bot goes on to a grant whose one token ends with it", async (t) => {
  let ahead = 0;
  const clock = { ...systemClock, now: () => Date.now() + ahead };
  const testEnv = await startTestEnv(t, { slack: { clock }, config: withCatalogue });
  seedCatalogue(testEnv.cluster);
  const bot = new CrashingBot(testEnv, clock.now, clusterNames);
  t.after(() => bot.end());
  await bot.start();
  const ids: string[] = [];
  for (const point of points)
    await t.test(`killed ${point.when} the commit of ${point.word}`, async () => {
      const card = await requestChange(
        testEnv,
        ana,
        "grant me read-logs on shop for 10m --as token because of an alarm",
      );
      await approve(testEnv, ben, card);
      await bot.arm(point);
      // `approve` would go on to close forms, also that of the next vote.
      testEnv.vote(chloe, card, "approve").catch(() => undefined);
      await bot.gone();
      assert.deepEqual(storeFilesWithToken(testEnv.directory), []);
      ahead += overALease;
      await bot.start();
      await waitForCardText(testEnv, card, /is done and verified/);
      ids.push(idOf(card));
    });
  await bot.stop();
  const hand = new JumpClock();
  hand.jump(ahead);
  const last = await testEnv.startBot({ clock: hand, clusterNamesOf });
  for (const id of ids) {
    const made = await last.handOverKubeconfig(id as RequestId, ana);
    assert.ok("kubeconfig" in made, JSON.stringify(made));
    const born = Date.parse(bindingOf(testEnv.cluster, id)?.metadata.creationTimestamp ?? "");
    assert.ok(made.expiresAt <= born + 600_000, `${id} outlives its grant by ${made.expiresAt - born - 600_000} ms`);
    const token = /"token": "([^"]+)"/.exec(made.kubeconfig)?.[1] ?? "";
    const pods = `${testEnv.cluster.url}/api/v1/namespaces/shop/pods`;
    assert.equal((await fetch(pods, { headers: { authorization: `Bearer ${token}` } })).status, 200);
  }
  assert.deepEqual(storeFilesWithToken(testEnv.directory), []);
});
