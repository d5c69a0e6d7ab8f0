// Tests that `why`, `can-i` and replay give the decision's real reasons and name the people who can act.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { runCli } from "../cli/capture.ts";
import { idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { ana, ben, chloe, dev, eve, startTestEnv } from "../support/test-env.ts";

const stays = `    - name: payments-stays
      when: { verbs: restart, labels: { team: payments } }
      deny: Payments restarts by itself.
    - name: big
      when: { verbs: scale, if: plan.replicas.after > plan.replicas.before * 2 }
      approvals: { count: 1, from: security, reasonToApprove: required }
`;
const config = (text: string) => text.replace("    - name: dangerous-pods\n", `${stays}    - name: dangerous-pods\n`);

/** Whom an answer names as those who can countersign. */
const canNow = (answer: string): string => answer.split("Can approve now:")[1] ?? "";

test("why tells the rules with what each found, who voted, what is missing and who could give it, until the end", async (t) => {
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "scale shop/payments 9 because OPS-7 the sale");
  const id = idOf(card);
  const first = await sendCommand(testEnv, dev, `why ${id}`);
  assert.match(first, /Scale payments in shop on production from 3 to 9 replicas is pending/);
  assert.match(first, /Decided by the rules two-people, big\./);
  assert.match(first, /✓ two-people matches and asks for approvals\n {2}✓ action: change; the rule asks for change/);
  assert.match(first, /✓ big matches and asks for approvals\n {2}✓ verb: scale.*\n {2}✓ if plan\.replicas\.after/);
  assert.doesNotMatch(first, /payments-stays/, "rules that had no say are can-i's to tell");
  assert.match(first, /is pending\.\n/, "what is missing is said once, below");
  assert.match(first, /It needs 2 approvals from payments-leads or platform and 1 approval from security\.\n/);
  assert.doesNotMatch(first, /Needs |By the current policy/, "and the need once");
  assert.match(first, /Still needed: 2 approvals from payments-leads or platform and 1 approval from security/);
  assert.deepEqual(
    [ben, chloe, eve, ana].map((user) => canNow(first).includes(user)),
    [true, true, true, false],
  );

  await testEnv.vote(ben, card, "approve", "it is the sale");
  const second = await sendCommand(testEnv, dev, `why ${id}`);
  assert.ok(second.includes(ben), "who has voted is named");
  assert.match(second, /Still needed: 1 approval from payments-leads or platform and 1 approval from security/);
  assert.deepEqual(
    [ben, chloe].map((user) => canNow(second).includes(user)),
    [false, true],
  );

  await testEnv.vote(chloe, card, "deny", "not tonight");
  await waitForCardText(testEnv, card, /denied/);
  const last = await sendCommand(testEnv, dev, `why ${id}`);
  assert.match(last, /is denied by .*\./);
  assert.match(last, /not tonight/);
  assert.match(last, /It needed 2 approvals from payments-leads or platform and 1 approval from security\.\n/);
  assert.doesNotMatch(last, /It needs|Still needed|Can approve now/);
  assert.match(await sendCommand(testEnv, dev, "why r-0000000"), /There is no request r-0000000/);
  assert.deepEqual(testEnv.faults, []);
});

test("can-i answers by the labels that the object has, and names the rule that would deny", async (t) => {
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const no = await sendCommand(testEnv, ana, "can-i restart shop/payments");
  assert.match(no, /No: Payments restarts by itself\. \(rule payments-stays\)/);
  assert.match(no, /✓ label team: payments; the rule asks for payments/);
  const yes = await sendCommand(testEnv, ana, "can-i restart shop/cart");
  assert.match(yes, /Yes, after approval \(rule two-people/);
  assert.match(yes, /✗ label team: storefront; the rule asks for payments/);
  assert.match(
    await sendCommand(testEnv, ana, "can-i restart shop/"),
    /No: Payments restarts by itself\./,
    "any of them may be payments",
  );
  const twoWords = await sendCommand(testEnv, ana, "can-i set-image shop/cart");
  assert.match(twoWords, /Yes, after approval \(rule two-people/);
  assert.match(await sendCommand(testEnv, ana, "can-i policy-apply"), /Yes, after approval \(rule two-people/);
  assert.match(await sendCommand(testEnv, ana, "can-i help"), /Yes: everybody may use help/);
});

test("who may ask for a change may ask about it, where the rule that asks for approvals is not about changes alone", async (t) => {
  const testEnv = await startTestEnv(t, {
    config: (text) => text.replace("when: { actions: change, groups: engineers }", "when: { groups: engineers }"),
  });
  await testEnv.startBot();
  assert.match(
    await sendCommand(testEnv, ana, "get pods -n shop"),
    /“get” only reads, so it can't wait for the approvals that rule/,
  );
  const answer = await sendCommand(testEnv, ana, "can-i scale shop/cart");
  assert.match(answer, /Yes, after approval \(rule two-people/);
  assert.deepEqual(
    [ben, ana].map((user) => canNow(answer).includes(user)),
    [true, false],
  );
  assert.doesNotMatch(answer, /a fault/);
});

test("replay of what people asked: a rule that goes, one that comes, and a fresh sign-in that is not asked for any more", async (t) => {
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const big = await requestChange(testEnv, ana, "scale shop/payments 9 because OPS-7 the sale");
  const small = await requestChange(testEnv, ana, "scale shop/cart 4");
  assert.match(await sendCommand(testEnv, eve, "restart shop/payments"), /Payments restarts by itself/);
  const { configFile } = testEnv;
  const edit = (from: string, to: string) => {
    const text = readFileSync(configFile, "utf8");
    assert.ok(text.includes(from), from);
    writeFileSync(configFile, text.replace(from, to));
  };
  edit("reasonToApprove: required }\n    - name: dangerous", "reasonToApprove: optional }\n    - name: dangerous");
  edit("      deny: Payments restarts by itself.\n", "      approvals: { count: 1, from: security }\n");
  const { code, out } = await runCli(["policy", "replay", configFile, "--since", "1h"]);
  assert.equal(code, 0);
  assert.match(out, /^3 requests of the last 1h, .*: 2 differ, 2 of them with fewer approvals\./);
  assert.match(out, new RegExp(`weaker {3}.* ${idOf(big)} scale .*\\n.*with a reason to approve → needs`));
  assert.match(out, /weaker {3}.* record \d+ restart .* \(.*\)\n.*refused → needs/);
  assert.doesNotMatch(out, new RegExp(idOf(small)));
});
