// Tests what becomes of a change that is overwritten while it is being checked.
import assert from "node:assert/strict";
import { test } from "node:test";
import { minuteMs } from "../../src/core/time/duration.ts";
import { approve, idOf, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { postsSaying } from "../support/held-apps.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { jumpWhenIdle, noRateLimit } from "../support/runbooks.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";
import { seedHealthy } from "../support/undo-if-worse.ts";

test("Guarantee (execution): A change that is overwritten while it is checked loses its green, and its requester is told", async (t) => {
  const env = await startTestEnv(t, { config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000 }\n` });
  await Promise.all(["outside", "other", "own", "kept"].map((name) => seedHealthy(env, name)));
  const clock = new JumpClock();
  await env.startBot({ clock, pace: noRateLimit });
  async function done(user: string, command: string) {
    const card = await requestChange(env, user, command);
    await approve(env, ben, card);
    await waitForCardText(env, card, /is done and verified/);
    return card;
  }
  const [outside, other, own, kept, restarted] = [
    await done(ana, "set env shop/outside MODE=a"),
    await done(ana, "scale shop/other 3"),
    await done(ana, "scale shop/own 3"),
    await done(ana, "scale shop/kept 3"),
    await done(ana, "restart shop/kept"),
  ];

  await jumpWhenIdle(env, clock, () => 5_000);
  const containers = [{ name: "outside", image: "web:v2", env: [{ name: "MODE", value: "b" }] }];
  env.cluster.objects.edit(
    { kind: "Deployment", namespace: "shop", name: "outside" },
    { spec: { template: { spec: { containers } } } },
  );
  await done(finn, "scale shop/other 4");
  await done(ana, "scale shop/own 4");
  await done(finn, "restart shop/kept");
  await jumpWhenIdle(env, clock, () => 11 * minuteMs);

  for (const card of [outside, other, own])
    assert.doesNotMatch(await waitForCardText(env, card, /was done, and then overwritten/), /^✅ S|Done and verified/m);
  await env.idle();
  for (const card of [kept, restarted]) await waitForCardText(env, card, /is done and verified/);

  const told = (card: typeof own, by: string) =>
    postsSaying(env, "#general", new RegExp(`U0ANA0001.*${idOf(card)}.*${by} has overwritten this change`)).length;
  assert.deepEqual(
    [told(outside, "Somebody outside the bot"), told(other, "A later request"), told(own, ""), told(kept, "")],
    [1, 1, 0, 0],
  );
});
