// Tests that a freeze blocks break-glass unless the policy allows it, and that a use expires if not started.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { breakGlass, withBreakGlass } from "../support/break-glass.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { seedDeployment, waitForFirstRevision, advanceTime, writesFor } from "../support/scenario-steps.ts";
import { approve, requestChange, waitForCardText, idOf, requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { ana, ben, chloe, eve, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const free = (verb: string): string => `    - name: ${verb}-at-once
      when: { verbs: ${verb}, groups: engineers }
      allow: true
      replaces: two-people
`;

async function arrive(t: TestContext, more = ""): Promise<{ town: TestEnv; clock: JumpClock }> {
  const config = (text: string) =>
    withBreakGlass(more)(text.replace("    - name: halt-at-once", `${free("freeze")}    - name: halt-at-once`));
  const town = await startTestEnv(t, { config });
  seedDeployment(town.cluster, "one");
  await waitForFirstRevision(town.cluster, "one");
  const clock = new JumpClock();
  await town.startBot({ clock });
  return { town, clock };
}

async function atOnce(town: TestEnv, text: string): Promise<void> {
  const id = requestIn(await sendCommand(town, eve, text));
  await town.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
}

test("a freeze that somebody set holds break-glass back", async (t) => {
  const { town } = await arrive(t);
  const card = await requestChange(town, ana, "restart shop/one");
  await atOnce(town, "freeze production for 1h --name sale because of the sale");
  const answer = await sendCommand(town, ana, `breakglass ${idOf(card)} because it can't wait`);
  assert.match(answer, /the sale.*Break-glass only replaces missing approvals/s);
  assert.equal(writesFor(town.cluster, idOf(card)).length, 0);
});

test("where the policy says so, break-glass goes through a freeze, and says it", async (t) => {
  const { town } = await arrive(t, "  throughFreezes: true\n");
  const card = await requestChange(town, ana, "restart shop/one");
  await atOnce(town, "freeze production for 1h --name sale because of the sale");
  assert.match(await breakGlass(town, ana, { id: idOf(card), target: "one" }), /starts without/);
  await waitForCardText(town, card, /is done and verified/);
  assert.equal(writesFor(town.cluster, idOf(card)).length, 1);
});

test("a use that could not start in time is void, and the request needs its approvals again", async (t) => {
  const { town, clock } = await arrive(t);
  const card = await requestChange(town, ana, "restart shop/one");
  const id = idOf(card);
  const { slack } = town;
  await slack.as(ana).command("#general", "/ops", `breakglass ${id} because checkout is down`);
  await slack.waitForModal(ana);
  town.cluster.failNext({ path: /deployments\/one$/ }, { status: 503, times: 1_000 });
  await slack.as(ana).submit({ id, target: "one", why: "checkout is down" });
  await waitForCardText(town, card, /is approved/);
  await advanceTime({ town, clock }, 6 * 60_000);
  await waitForCardText(town, card, /waits to be approved/);
  town.cluster.clearFaults();
  await approve(town, ben, card);
  assert.equal(writesFor(town.cluster, id).length, 0, "one approval is not two, whatever was broken before");
  await approve(town, finn, card);
  await waitForCardText(town, card, /is done and verified/);
  assert.match(await sendCommand(town, chloe, `review ${id} ok because nothing happened by it`), /1 more is needed/);
});
