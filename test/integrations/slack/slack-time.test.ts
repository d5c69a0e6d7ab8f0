// Tests which of Slack's answers show that the machine's clock is wrong.
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeSlackTime } from "../../../src/integrations/slack/slack-time.ts";

const slackNow = Date.UTC(2026, 0, 1);

test("only a quick and good answer with a date changes what is known of the clock", async () => {
  let now = 0;
  const time = makeSlackTime({ now: () => now });
  const answer = async (aheadMs: number, { tookMs = 0, ok = true, date = new Date(slackNow).toUTCString() } = {}) => {
    now = slackNow + aheadMs;
    await time.watch(async () => {
      now += tookMs;
      return { ok, headers: new Headers({ date }) };
    })("auth.test");
    return time.aheadMs();
  };

  assert.equal(await answer(5_900), 0);
  assert.equal(await answer(-5_000), 0);
  assert.equal(await answer(90_500, { ok: false }), 0);
  assert.equal(await answer(90_500, { date: "soon" }), 0);
  assert.equal(await answer(0, { tookMs: 60_000 }), 0);
  assert.equal(await answer(90_500), 90_000);
  assert.equal(await answer(0, { tookMs: 60_000 }), 90_000);
  assert.equal(await answer(-89_500), -90_000);
  assert.equal(await answer(0), 0);
});
