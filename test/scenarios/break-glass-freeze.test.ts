// Tests that a freeze blocks break-glass unless the policy allows it, and that a use expires if not started.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { breakGlass, withBreakGlass } from "../support/break-glass.ts";
import { approve, idOf, requestChange, requestIn, saysOf, sendCommand, waitForCardText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { advanceTime, seedDeployment, waitForFirstRevision, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, chloe, eve, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const free = (verb: string): string => `    - name: ${verb}-at-once
      when: { verbs: ${verb}, groups: engineers }
      allow: true
      replaces: two-people
`;

async function arrive(t: TestContext, more = ""): Promise<{ testEnv: TestEnv; clock: JumpClock }> {
  const config = (text: string) =>
    withBreakGlass(more)(text.replace("    - name: halt-at-once", `${free("freeze")}    - name: halt-at-once`));
  const testEnv = await startTestEnv(t, { config });
  seedDeployment(testEnv.cluster, "one");
  await waitForFirstRevision(testEnv.cluster, "one");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  return { testEnv, clock };
}

async function atOnce(testEnv: TestEnv, text: string): Promise<void> {
  const id = requestIn(await sendCommand(testEnv, eve, text));
  await testEnv.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
}

test("a freeze that somebody set holds break-glass back", async (t) => {
  const { testEnv } = await arrive(t);
  const card = await requestChange(testEnv, ana, "restart shop/one");
  await atOnce(testEnv, "freeze production for 1h --name sale because of the sale");
  const answer = await sendCommand(testEnv, ana, `breakglass ${idOf(card)} because it can't wait`);
  assert.match(answer, /the sale.*Break-glass only replaces missing approvals/s);
  assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 0);
});

test("where the policy says so, break-glass goes through a freeze, and says it", async (t) => {
  const { testEnv } = await arrive(t, "  throughFreezes: true\n");
  const card = await requestChange(testEnv, ana, "restart shop/one");
  await atOnce(testEnv, "freeze production for 1h --name sale because of the sale");
  assert.match(await breakGlass(testEnv, ana, { id: idOf(card), target: "one" }), /starts without/);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 1);
});

test("a use that could not start in time is void, and the request needs its approvals again", async (t) => {
  const { testEnv, clock } = await arrive(t);
  const card = await requestChange(testEnv, ana, "restart shop/one");
  const id = idOf(card);
  const { slack } = testEnv;
  await slack.as(ana).command("#general", "/ops", `breakglass ${id} because checkout is down`);
  await slack.waitForModal(ana);
  testEnv.cluster.failNext({ path: /deployments\/one$/ }, { status: 503, times: 1_000 });
  await slack.as(ana).submit({ id, target: "one", why: "checkout is down" });
  await waitForCardText(testEnv, card, /is approved/);
  await advanceTime({ testEnv, clock }, 6 * 60_000);
  await waitForCardText(testEnv, card, /waits to be approved/);
  testEnv.cluster.clearFaults();
  await approve(testEnv, ben, card);
  assert.equal(writesFor(testEnv.cluster, id).length, 0, "one approval is not two, whatever was broken before");
  await approve(testEnv, finn, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.match(await sendCommand(testEnv, chloe, `review ${id} ok because nothing happened by it`), /1 more is needed/);
});
