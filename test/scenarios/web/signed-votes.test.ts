// Tests a policy that demands passkeys, from its acceptance to the signatures in the audit log.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runCli } from "../../cli/capture.ts";
import { openBrowser } from "../../support/browser.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../../support/chat.ts";
import { JumpClock } from "../../support/jump-clock.ts";
import { enrolPasskey } from "../../support/passkeys.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { advanceTime } from "../../support/scenario-steps.ts";
import { ana, ben, chloe, finn, startTestEnv } from "../../support/test-env.ts";
import { webUrl, withWebPage } from "../../support/web.ts";
import { visit } from "./visit.ts";

const twoApprovals = "        count: 2\n        from: [payments-leads, platform]";

test("a policy demands passkeys", async (t) => {
  const testEnv = await startTestEnv(t, { config: withWebPage });
  const clock = new JumpClock();
  const bot = await testEnv.startBot({ clock, pace: noRateLimit });
  const browser = () => openBrowser({ baseUrl: webUrl, port: bot.port ?? 0, providers: [] });
  const { key: bensKey } = await enrolPasskey(testEnv, browser(), ben);

  const timed = await requestChange(testEnv, ana, "scale shop/checkout 7 for 30m");
  for (const approver of [ben, chloe]) await approve(testEnv, approver, timed);
  await testEnv.idle();

  const text = readFileSync(testEnv.configFile, "utf8");
  writeFileSync(testEnv.configFile, text.replace(twoApprovals, `${twoApprovals}\n        passkey: true`));

  await t.test("the policy is refused while too few have a key", async () => {
    assert.match(
      await sendCommand(testEnv, ana, "policy apply because we sign"),
      /Nobody could change this policy again/,
    );
  });

  const { key: chloesKey } = await enrolPasskey(testEnv, browser(), chloe);
  const policyCard = await requestChange(testEnv, ana, "policy apply because we sign");
  assert.match(await waitForCardText(testEnv, policyCard, /waits/), /Gets harder.*a passkey/s);
  for (const approver of [ben, finn]) await approve(testEnv, approver, policyCard);
  await waitForCardText(testEnv, policyCard, /is done and verified/);

  await t.test("a request is refused if too few others have a key", async () => {
    assert.match(await sendCommand(testEnv, ben, "scale shop/payments 4"), /too few people have a passkey/);
  });

  const card = await requestChange(testEnv, ana, "scale shop/payments 5");
  const id = idOf(card);

  await t.test("an approval in Slack is refused with the link to the page", async () => {
    assert.match(await waitForCardText(testEnv, card, /waits/), /Each approval needs a passkey/);
    await testEnv.vote(ben, card, "approve");
    assert.ok(JSON.stringify(testEnv.slack.openModalOf(ben)?.view).includes(`${webUrl}/web/requests/${id}`));
  });

  await t.test("signed approvals count, and the card says that they are signed", async () => {
    await (await visit(browser(), bensKey)).approve(id);
    await (await visit(browser(), chloesKey)).approve(id);
    assert.match(await waitForCardText(testEnv, card, /is done and verified/), /signed with a passkey/);
  });

  await t.test("a return that needs votes under the new policy is requested from those who have a key", async () => {
    await advanceTime({ testEnv, clock }, 31 * 60_000);
    const { text } = await testEnv.slack.waitForMessage(({ text }) => /NOT returned yet|^Return of/.test(text));
    assert.match(text, /^Return of /);
  });

  await t.test("the exported log verifies with its signatures, and `policy why` names the demand", async () => {
    await testEnv.stopBot();
    const log = join(testEnv.directory, "log.jsonl");
    await testEnv.exportLog(log);
    const key = join(testEnv.directory, "data", "keys", "audit.vkey");
    const files = ["--log", log, "--key", key, "--checkpoints", join(testEnv.directory, "checkpoints")];
    assert.match((await runCli(["audit", "verify", ...files])).out, /2 votes have valid signatures/);

    const why = ["policy", "why", "policy apply", "--groups", "engineers", "--config", testEnv.configFile];
    assert.match((await runCli(why)).out, /Each approval needs a passkey/);
  });
});
