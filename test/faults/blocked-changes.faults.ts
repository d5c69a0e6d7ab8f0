// Tests that each cause of blocked changes is reported the same everywhere, and that its runbook fixes it.
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { reloadableConfig } from "../../demo/bot.ts";
import type { Bot } from "../../src/app/bot.ts";
import { startBot } from "../../src/app/start-bot.ts";
import { waitUntilAccepted, writeAcceptFile } from "../support/accept-audit-log.ts";
import {
  assertClearedEverywhere,
  assertReportedEverywhere,
  captureLog,
  type Line,
} from "../support/blocked-changes.ts";
import { approve, oneApproval, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { breakStore, fixStore } from "../support/failing-store.ts";
import { holdPods } from "../support/held-pods.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

interface Here {
  readonly testEnv: TestEnv;
  readonly bot: Bot;
  readonly clock: JumpClock;
  readonly lines: readonly Line[];
}

async function start(t: TestContext): Promise<Here> {
  const clock = new JumpClock();
  const { log, lines } = captureLog();
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const bot = await testEnv.startBot({ clock, log });
  while ((await fetch(`http://127.0.0.1:${bot.operationsPort}/readyz`)).status !== 200);
  return { testEnv, bot, clock, lines };
}

/** Time runs, so that the bot looks at its parts. Returns what ends that. */
function hurry(t: TestContext, clock: JumpClock, stepMs = 1_000): () => void {
  const hand = setInterval(() => clock.jump(stepMs), 50);
  t.after(() => clearInterval(hand));
  return () => clearInterval(hand);
}

async function refusedWith({ testEnv }: Here, says: string): Promise<void> {
  const answer = await sendCommand(testEnv, ana, "restart checkout because it hangs");
  assert.ok(answer.includes(says), `${says}\n${answer}`);
}

test("a full disk under the store", async (t) => {
  const here = await start(t);
  hurry(t, here.clock);
  t.after(fixStore);
  breakStore("full");
  await sendCommand(here.testEnv, ana, "restart checkout because it hangs");
  const says = await assertReportedEverywhere(here, "store");
  assert.match(says, /can't use its database \(.*disk is full/);
  await refusedWith(here, says);
  // The runbook: make room.
  fixStore();
  await assertClearedEverywhere(here, "store");
});

test("a second place that takes no checkpoints", async (t) => {
  const here = await start(t);
  const checkpoints = join(here.testEnv.directory, "checkpoints");
  const slowDown = hurry(t, here.clock, 5_000);
  while (!existsSync(checkpoints)) await new Promise((resolve) => setImmediate(resolve));
  renameSync(checkpoints, `${checkpoints}.away`);
  writeFileSync(checkpoints, "a file where the directory was");
  await sendCommand(here.testEnv, ana, "restart checkout because there is something to sign");
  const says = await assertReportedEverywhere(here, "checkpoints");
  assert.match(
    says,
    /no checkpoint was saved for five minutes \(the checkpoint directory .* can't be (read|written): it is not a directory/,
  );
  // At this pace, the minute that a command may take is over in 600 ms.
  slowDown();
  await refusedWith(here, says);
  assert.match(await sendCommand(here.testEnv, ana, "status checkout"), /Checkpoints are not kept/);
  // The runbook: the directory is there again, and writable.
  rmSync(checkpoints);
  mkdirSync(checkpoints);
  renameSync(`${checkpoints}.away`, checkpoints);
  hurry(t, here.clock, 5_000);
  await assertClearedEverywhere(here, "checkpoints");
});

test("a clock before the bot's own record", async (t) => {
  const { testEnv } = await start(t);
  await testEnv.stopBot();
  const clock = new JumpClock();
  clock.jump(-3_600_000);
  const { log, lines } = captureLog();
  const here = { testEnv, clock, lines, bot: await testEnv.startBot({ clock, log }) };
  const says = await assertReportedEverywhere(here, "clock");
  assert.match(says, /is 3[56]\d\d s behind the newest audit log entry/);
  await refusedWith(here, "s behind the newest audit log entry");
  // The runbook: the clock is set right.
  clock.jump(3_600_000);
  await assertClearedEverywhere(here, "clock");
});

test("a halt", async (t) => {
  const here = await start(t);
  await sendCommand(here.testEnv, ana, "halt because the bot loops");
  const says = await assertReportedEverywhere(here, "halt");
  assert.match(says, /ana halted them: the bot loops/);
  // The runbook: somebody asks for the end, and somebody else countersigns it.
  await approve(here.testEnv, ben, await requestChange(here.testEnv, ana, "unhalt because it is mended"));
  await assertClearedEverywhere(here, "halt");
});

test("a cluster that does not answer", async (t) => {
  const here = await start(t);
  hurry(t, here.clock);
  await here.testEnv.cluster.stop();
  const says = await assertReportedEverywhere(here, "cluster:production");
  assert.match(says, /out of date\. Changes there are refused/);
});

test("a restored backup", async (t) => {
  const { testEnv, bot } = await start(t);
  const data = join(testEnv.directory, "data");
  await bot.stop();
  cpSync(data, `${data}.backup`, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  const clock = new JumpClock();
  const between = await testEnv.startBot({ clock });
  await sendCommand(testEnv, ana, "restart checkout because it hangs");
  await between.stop();
  rmSync(data, { recursive: true });
  renameSync(`${data}.backup`, data);
  const { log, lines } = captureLog();
  const here = { testEnv, clock, lines, bot: await testEnv.startBot({ clock, log }) };
  const says = await assertReportedEverywhere(here, "record");
  assert.match(says, /the audit log is shorter than its last signed checkpoint \(\d+ entries\)/);
  await refusedWith(here, await assertReportedEverywhere(here, "restore"));
  // The runbook: a person accepts it by the value that the refusal names.
  writeAcceptFile(testEnv, await sendCommand(testEnv, ana, "restart checkout because it hangs"));
  await waitUntilAccepted(testEnv, clock);
  await assertClearedEverywhere(here, "record");
  await assertClearedEverywhere(here, "restore");
});

test("accepted settings that hold only after a restart", async (t) => {
  const { log, lines } = captureLog();
  const { podReadyMs, release } = holdPods();
  const testEnv = await startTestEnv(t, { config: oneApproval, podReadyMs });
  const bot = await testEnv.startBot({ log });
  await requestAndComplete(
    testEnv,
    ana,
    "restart production:shop/search because it hangs",
    /is written and being checked/,
  );
  const text = readFileSync(testEnv.configFile, "utf8");
  writeFileSync(testEnv.configFile, text.replace("environment: production", "environment: staging"));
  await approve(testEnv, ben, await requestChange(testEnv, ana, "policy apply because it is for tests now"));
  const says = await assertReportedEverywhere({ testEnv, bot, lines }, "restart");
  assert.match(says, /restarted to apply new settings \(clusters\[0\]\.environment/);
  // The runbook: it starts anew by itself once nothing runs.
  release(testEnv, "search");
  const starts = () => lines.filter(({ message }) => message === "countersign is listening").length;
  while (starts() < 2) await new Promise((resolve) => setTimeout(resolve, 20));
  assert.match(await sendCommand(testEnv, ana, "can-i restart production:shop/cart"), /Yes, after approval/);
});

test("in HTTP mode, a proxy in front of the bot that is gone", async (t) => {
  const clock = new JumpClock();
  const { log, lines } = captureLog();
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { botToken, signingSecret, apiUrl } = testEnv.slack;
  const secrets = { botToken, appToken: null, signingSecret, apiUrl };
  const bot = await startBot({ ...reloadableConfig(testEnv.configFile), clock, log, secrets });
  t.after(() => bot.stop());
  const requestUrl = `http://127.0.0.1:${bot.port}/slack/events`;
  testEnv.slack.setApp({ requestUrl });
  await requestChange(testEnv, ana, "restart checkout because it hangs");
  testEnv.slack.setApp({ requestUrl: "http://127.0.0.1:9/slack/events" });
  hurry(t, clock);
  const here = { testEnv, bot, lines };
  assert.match(await assertReportedEverywhere(here, "inbound"), /Slack sends the bot no requests/);
  // The runbook: what is in front of the bot passes Slack's requests on again.
  testEnv.slack.setApp({ requestUrl });
  await sendCommand(testEnv, ana, "whoami");
  await assertClearedEverywhere(here, "inbound");
});
