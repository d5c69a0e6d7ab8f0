// Tests that each of several overlapping grants lasts as long as approved, whatever happens to the others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import {
  bindingOf,
  clusterName,
  clusterNamesOf,
  type GrantsEnv,
  grantAndApprove,
  mayReadPods,
  startGrantsEnv,
} from "../support/grants.ts";
import { advanceTime, errorsOf, rateLimitRefillMs } from "../support/scenario-steps.ts";
import { ana, ben, chloe, dev } from "../support/test-env.ts";

const minute = 60_000;
const hour = 60 * minute;
const readLogs = (length: string) => `grant <@${dev}> read-logs on shop for ${length} because of an alarm`;
const devMay = ({ testEnv }: GrantsEnv) => mayReadPods(testEnv.cluster, clusterName(dev));
const isBound = ({ testEnv }: GrantsEnv, id: string) => bindingOf(testEnv.cluster, id) !== undefined;

async function isGone(here: GrantsEnv, id: string): Promise<void> {
  await here.testEnv.slack.waitUntil(() => (isBound(here, id) ? undefined : true), `${id} gone`, 60_000);
}

test("a longer grant is given while a shorter one runs, and goes on without a gap when that one ends", async (t) => {
  const here = await startGrantsEnv(t);
  const short = await grantAndApprove(here, readLogs("30m"));
  const long = await grantAndApprove(here, readLogs("2h"));
  assert.match(
    await sendCommand(here.testEnv, ana, readLogs("1h")),
    new RegExp(`can already do everything .*, until .* by ${long}.*extend ${long}`, "s"),
  );
  await advanceTime(here, 31 * minute);
  await isGone(here, short);
  assert.deepEqual([await devMay(here), isBound(here, long)], [true, true]);
  assert.match(await sendCommand(here.testEnv, dev, "grants me"), new RegExp(long));
  await advanceTime(here, 2 * hour);
  await isGone(here, long);
  assert.equal(await devMay(here), false);
  assert.deepEqual(errorsOf(here.testEnv), []);
});

test("what was approved is given, also when another grant has been extended beyond it; each is revoked by itself", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv, clock } = here;
  const first = await grantAndApprove(here, readLogs("30m"));
  const card = await requestChange(testEnv, ana, readLogs("1h"));
  const longer = await requestChange(testEnv, dev, `extend ${first} for 3h because it takes longer`);
  for (const one of [longer, card])
    for (const voter of [ben, chloe]) {
      await approve(testEnv, voter, one);
      await testEnv.idle();
      clock.jump(rateLimitRefillMs);
    }
  await waitForCardText(testEnv, longer, /is done and verified/);
  await waitForCardText(testEnv, card, /is done and verified/);
  const second = idOf(card);
  assert.match(
    await sendCommand(testEnv, ana, `revoke ${first}`),
    new RegExp(`through ${second}.*revoke ${second}`, "s"),
  );
  assert.equal(await devMay(here), true);
  assert.match(await sendCommand(testEnv, ana, `revoke ${second}`), /the cluster no longer allows it/);
  assert.equal(await devMay(here), false);
});

test("what ended while the bot was away takes nothing of the other grant along", async (t) => {
  const here = await startGrantsEnv(t);
  const short = await grantAndApprove(here, readLogs("30m"));
  const long = await grantAndApprove(here, readLogs("4h"));
  await here.testEnv.stopBot();
  here.clock.jump(hour);
  await here.testEnv.startBot({ clock: here.clock, clusterNamesOf });
  await isGone(here, short);
  assert.deepEqual([await devMay(here), isBound(here, long)], [true, true]);
});
