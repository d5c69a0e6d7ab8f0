// Tests routine checks in the whole bot: on demand, as a monthly report, and on a schedule.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cronJob, deployment } from "../../demo/cluster/seed/workload.ts";
import { approve, messageText, requestAndComplete, sendCommand, waitForCardText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantAccountRights, jumpWhenIdle, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben, slackViolationsOf } from "../support/test-env.ts";

const hourMs = 3_600_000;
const clock = new JumpClock();
function untilNextMonth(): number {
  const now = new Date(clock.now());
  return Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 1) - now.getTime();
}
clock.jump(untilNextMonth() + 48 * hourMs);

const rules = [{ name: "account", when: { actions: "read", subjects: "account:runbooks" }, allow: true }];
const report = {
  name: "monthly",
  account: "runbooks",
  command: "checks backups shop",
  channel: "#general",
  dayOfMonth: 1,
  at: "00:00",
};
const testEnv = await sharedTestEnv({
  config: (text) => `${withRunbooks({}, rules)(text)}reports: [${JSON.stringify(report)}]\n`,
});
const { slack, cluster } = testEnv;
grantAccountRights(testEnv);
cluster.objects.put(
  cronJob(
    { namespace: "shop", name: "dump", image: "dump:1", labels: { "countersign.dev/backup": "orders" } },
    "0 0 29 2 *",
  ),
);
await testEnv.startBot({ clock, pace: noRateLimit });

const digest = (count: number) =>
  slack.waitUntil(
    () => slack.messages("#general").filter(({ text }) => text.includes("Backups check"))[count - 1],
    `digest ${count}`,
    60_000,
  );

test("an object drifts from what the bot applied", async () => {
  await slack.as(ana).command("#general", "/ops", "apply");
  await slack.waitForModal(ana);
  await slack.as(ana).submit({
    manifest: JSON.stringify(deployment({ namespace: "default", name: "web", image: "web:1", replicas: 1 })),
  });
  const card = await testEnv.card(({ text }) => text.includes("waits to be approved"));
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
  assert.match(await sendCommand(testEnv, ben, "checks drift default"), /0 new, 0 known, 1 fine/);
  await requestAndComplete(testEnv, ana, "scale default/web 2");
  assert.match(
    await sendCommand(testEnv, ben, "checks drift default"),
    /differs from what r-\w+ applied in spec.replicas\nScale to 1/,
  );
  const whole = await sendCommand(testEnv, ben, "checks monthly");
  assert.match(whole, /Monthly check, all clusters: \d+ new, 0 known/);
});

test("Guarantee (incidents): Running a check by hand never makes a scheduled check treat a finding as already reported", async () => {
  assert.match(await sendCommand(testEnv, ana, "checks backups shop"), /1 new, 0 known/);
  for (const [index, counts] of [/1 new, 0 known.*Back up now/s, /0 new, 1 known/].entries()) {
    await jumpWhenIdle(testEnv, clock, () => 0);
    await testEnv.stopBot();
    clock.jump(untilNextMonth() + 2 * hourMs);
    await testEnv.startBot({ clock, pace: noRateLimit });
    assert.match(messageText(await digest(index + 1)), counts);
  }
  assert.match(await sendCommand(testEnv, ana, "checks backups shop"), /0 new, 1 known/);
  const folded = await digest(2);
  assert.doesNotMatch(messageText(folded), /overdue/);
  const before = slack.ephemerals(ben).length;
  await testEnv.press(ben, folded, "run-command");
  const known = await slack.waitUntil(() => slack.ephemerals(ben)[before], "the known findings", 60_000);
  assert.match(messageText(known), /orders is overdue.*Known since.*Back up now/s);
  assert.match(await sendCommand(testEnv, ben, "checks backups shop"), /1 new, 0 known/);
});

test("a schedule has a memory of its own", async () => {
  await requestAndComplete(testEnv, ana, 'schedule "checks backups shop" daily at 12:00 UTC', /is done/);
  for (const [index, counts] of [/1 new, 0 known/, /0 new, 1 known/].entries()) {
    await jumpWhenIdle(testEnv, clock, () => 24 * hourMs - ((clock.now() + 12 * hourMs) % (24 * hourMs)));
    assert.match((await digest(index + 3)).text, counts);
  }
  assert.deepEqual(slackViolationsOf(slack), []);
});
