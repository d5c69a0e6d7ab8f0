// Takes Slack away and kills the bot, under enforcement. What was approved goes on, and two people roll back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { takeSlackAway } from "../../support/slack-outage.ts";
import { registry } from "../images.ts";
import { startCompanyWithPage } from "../without-slack/company.ts";
import { findBotProcess } from "./bot-process.ts";
import { inPod } from "./company.ts";

const minuteMs = 60_000;

test("Guarantee (kubernetes): With Slack down and the bot killed, what was approved goes on, and two people roll back on the record", async (t) => {
  const company = await startCompanyWithPage(t);
  const { run, say, waitFor, approve, change, slack, ingress, phones, calls } = company;
  const eventually = (what: string, withinMs: number, check: () => Promise<unknown>) =>
    until({ what, withinMs, everyMs: 2_000 }, async () => (await check()) ?? true);
  const template = (name: string) =>
    run(`kubectl -n shop get deployment ${name} -o jsonpath={.spec..image}{.spec..env}`);

  await change(`set image checkout web=${registry}/checkout:v2 because it is ready`);
  await say("ana: kubectl exec -it deploy/bill -n shop -- sh");
  const [button] = /Request shell[^\]]*/.exec(await waitFor(/\[Request shell/, 10_000));
  await approve(`ana: press ${button}`);
  await waitFor(/Run this/, 30_000);
  await change(`set image bill web=${registry}/checkout:fragile --undo-if-worse because it is ready`);
  await change("set env pay LOG_LEVEL=debug for 2m because we look for a fault");
  const returnDue = Date.now() + 2 * minuteMs;

  const bringSlackBack = takeSlackAway(slack);
  process.kill(findBotProcess(), "SIGKILL");
  await eventually("the pod's end", minuteMs, async () => assert.equal(ingress.isReady(), false));
  await eventually("a ready pod", 2 * minuteMs, async () => assert.equal(ingress.isReady(), true));

  await t.test("a granted shell opens", async () => {
    await run("kubectl -n shop exec deployment/bill -- touch /state/crash");
  });

  let rollback = "";
  await t.test("Ana asks for a rollback, the pager calls, and Ben and Chloe approve with their passkeys", async () => {
    await phones.ana.open(company.webUrl);
    await phones.ana.press("Sign in with", "Sign in as Ana");
    await phones.ana.type("Command", "rollback checkout because v2 loses orders");
    await phones.ana.press("Send", "Confirm with", "Continue as Ana", "Open r-");

    await eventually("a call", minuteMs, async () => assert.equal(calls.length, 1));
    assert.doesNotMatch(JSON.stringify(calls), /checkout|orders|ana/i);
    [rollback] = /r-\w{7}$/.exec(calls[0].link);

    for (const phone of [phones.ben, phones.chloe]) {
      assert.match(await template("checkout"), /checkout:v2/);
      await phone.open(calls[0].link);
      await phone.press("Enter with a passkey");
      await phone.reads(/v2 loses orders/);
      await phone.press("Approve", "Confirm with a passkey");
      await phone.reads(/is recorded/);
    }
    await eventually("the rollback", minuteMs, async () => assert.match(await template("checkout"), /checkout:v1/));
    await phones.ana.reads(/done and verified/i);
  });

  await t.test("the timed value returns, and the crashing release is undone", async () => {
    const leftMs = Math.max(returnDue - Date.now(), 0) + 20_000;
    await eventually("the return", leftMs, async () => assert.doesNotMatch(await template("pay"), /debug/));
    await eventually("the undo", 4 * minuteMs, async () => assert.match(await template("bill"), /checkout:v1/));
  });

  await t.test("Slack returns: the rollback has one card, and the audit channel catches up", async () => {
    bringSlackBack();
    await slack.waitForConnections(1, 2 * minuteMs);
    const isCard = ({ threadTs, blocks }) => !threadTs && JSON.stringify(blocks).includes(rollback);

    await eventually("the card and the audit channel", 3 * minuteMs, async () => {
      const cards = slack.messages("#approvals").filter(isCard);
      assert.equal(cards.length, 1);
      assert.match(JSON.stringify(cards[0].blocks), /done and verified/i);
      assert.match(JSON.stringify(slack.messages("#countersign-audit")), /on the web page with a passkey/);
    });
  });

  await t.test("the log verifies, with both signatures", async () => {
    const verified = await run(`${inPod.replace("kubectl", company.testBed)} audit verify`);
    assert.match(verified, /2 votes have valid signatures/);
  });
});
