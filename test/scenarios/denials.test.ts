// Tests denials, vetoes, withdrawn votes, stages, and approvals that need more than a click.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { JumpClock } from "../support/jump-clock.ts";
import {
  ask,
  idOf,
  rateLimitRefillMs,
  seedDeployment,
  thread,
  until,
  waitForFirstRevision,
} from "../support/scenario-steps.ts";
import { ana, ben, chloe, eve, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

interface Here {
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
}

/** The demo's rule for every change asks for this in place of two people. */
async function arrive(
  t: TestContext,
  names: readonly string[],
  approvals: string,
  more: (text: string) => string = (text) => text,
): Promise<Here> {
  const config = (text: string) =>
    more(text).replace(
      "      approvals:\n        count: 2\n        from: [payments-leads, platform]\n",
      `      approvals: ${approvals}\n`,
    );
  const testEnv = await startTestEnv(t, { config });
  for (const name of names) seedDeployment(testEnv.cluster, name);
  await waitForFirstRevision(testEnv.cluster, names.at(-1) ?? "");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  return { testEnv, clock };
}

const codesOf = async (testEnv: TestEnv, id: string) =>
  (await testEnv.records()).filter((record) => record.request === id).map((record) => record.code);

test("two denials end it where two are asked for, a veto ends it alone, and a denial can be taken back", async (t) => {
  const { testEnv, clock } = await arrive(
    t,
    ["two", "veto", "back"],
    "{ count: 2, from: [payments-leads, platform], denials: 2, veto: security }",
  );
  const two = await ask(testEnv, "restart shop/two", "two");
  await testEnv.vote(ben, two, "deny", "not now");
  await until(testEnv, two, "not now");
  assert.match((await until(testEnv, two, "waits to be approved")).text, /waits/, "one denial is not enough");
  await testEnv.vote(finn, two, "deny", "nor later");
  await until(testEnv, two, "was denied");
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);

  const veto = await ask(testEnv, "restart shop/veto", "veto");
  await testEnv.vote(eve, veto, "deny", "security says no");
  await until(testEnv, veto, /was denied.*security says no/s);
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);

  const back = await ask(testEnv, "restart shop/back", "back");
  await testEnv.vote(ben, back, "deny", "wait");
  await until(testEnv, back, "Take my vote back");
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);
  await testEnv.press(ben, back, "withdraw-vote");
  await testEnv.idle();
  await testEnv.vote(finn, back, "deny", "wait as well");
  await until(testEnv, back, "wait as well");
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);
  await testEnv.press(finn, back, "withdraw-vote");
  await testEnv.idle();
  await testEnv.vote(ben, back, "approve");
  await testEnv.vote(finn, back, "approve");
  await until(testEnv, back, "is done and verified");
  assert.equal(writesOf(testEnv.cluster).length, 1);
  await testEnv.stopBot();
  assert.equal((await codesOf(testEnv, idOf(back))).filter((code) => code === "vote.withdrawn").length, 2);
  assert.ok(!(await codesOf(testEnv, idOf(veto))).includes("request.approved"));
});

test("an approval taken back below the threshold stops what has not started", async (t) => {
  const { testEnv, clock } = await arrive(t, ["held"], "{ count: 2, from: [payments-leads, platform] }");
  const { slack } = testEnv;
  await slack.as(ana).command("#payments", "/ops", "halt because we look at something");
  await slack.waitForMessage((message) => message.text.includes("done and verified"));
  const card = await ask(testEnv, "restart shop/held", "held");
  await testEnv.vote(ben, card, "approve");
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, /on hold.*All changes are halted/s);
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);
  await testEnv.press(finn, card, "withdraw-vote");
  await until(testEnv, card, "Waiting for 1 approval from payments-leads or platform");
  assert.equal(writesOf(testEnv.cluster).length, 0);
  await testEnv.stopBot();
  const codes = await codesOf(testEnv, idOf(card));
  assert.ok(codes.includes("request.approved") && !codes.includes("execution.claimed"), codes.join(", "));
});

test("stages: the second one's people are refused before the first is met, and named in the thread after", async (t) => {
  const { testEnv } = await arrive(
    t,
    ["staged"],
    "{ stages: [{ count: 1, from: platform }, { count: 1, from: payments-leads }] }",
  );
  const card = await ask(testEnv, "restart shop/staged", "staged");
  await until(testEnv, card, "Waiting for 1 approval from platform, then 1 approval from payments-leads");
  await testEnv.press(ben, card, "open-approve");
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, "Waiting for 1 approval from payments-leads (ben or chloe");
  const told = await testEnv.slack.waitUntil(
    () => thread(testEnv, card).find(({ blocks }) => blocks.includes(ben) && blocks.includes(chloe)),
    "the next stage is asked",
  );
  assert.ok(!told.blocks.includes(eve), "and nobody else");
  await testEnv.vote(chloe, card, "approve");
  await until(testEnv, card, "is done and verified");
  await testEnv.stopBot();
  const refused = (await testEnv.records()).filter(({ code }) => code === "vote.refused");
  assert.deepEqual(
    refused.map(({ actor, details }) => [actor?.userId, details.refusal]),
    [[ben, "earlier-stage-first"]],
  );
});

test("a tier that takes a fresh sign-in is approved by nobody while none is configured, and still denied by a click", async (t) => {
  const { testEnv } = await arrive(
    t,
    ["top"],
    "{ count: 1, from: [payments-leads, platform], stepUp: { maxAge: 5m, amr: hwk } }",
    // Of the others Slack alone says that they are in the groups, and that does not suffice.
    (text) => text.replace('"@platform" #', `"@platform"\n    members: [${ben}, ${finn}, ${chloe}] #`),
  );
  const card = await ask(testEnv, "restart shop/top", "top");
  const shown = await until(testEnv, card, "Each approval needs a fresh sign-in, at most 5 min old.");
  assert.match(JSON.stringify(shown.blocks), /nobody can approve now; 3 more once they sign in/);
  await testEnv.press(ben, card, "open-approve");
  await testEnv.press(finn, card, "open-deny");
  await testEnv.slack.waitForModal(finn);
  await testEnv.slack.as(finn).submit({ reason: "not today" });
  await until(testEnv, card, "was denied");
  assert.equal(writesOf(testEnv.cluster).length, 0);
  await testEnv.stopBot();
  const refused = (await testEnv.records()).filter(({ code }) => code === "vote.refused");
  assert.deepEqual(
    refused.map(({ actor, details }) => [actor?.userId, details.refusal]),
    [[ben, "not-linked"]],
  );
});
