// Tests what may happen while an edit lasts for a time: freezes, failures, another policy, a restore and a rename.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { textAt } from "../../src/core/json/json.ts";
import { hourMs, minuteMs } from "../../src/core/time/duration.ts";
import { startAgentTestEnv } from "../support/agents.ts";
import { breakGlass, breakGlassSection } from "../support/break-glass.ts";
import { approve, cardOf, messageText, oneApproval, requestChange } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { declareIncident, startIncidentTestEnv, waitForPost } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { callTool } from "../support/mcp.ts";
import { takeSnapshot } from "../support/restore.ts";
import { noRateLimit, replicasOf } from "../support/runbooks.ts";
import { faultOnce, isWriteTo, shop, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, dev, eve, finn, startTestEnv } from "../support/test-env.ts";
import { startTwoClusters } from "../support/two-clusters.ts";
import { crashOnePod, seedHealthy, withRules, writtenTo } from "../support/undo-if-worse.ts";

const limits = "limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n";

async function startWith(t: TestContext, names: readonly string[], more = "") {
  const testEnv = await startTestEnv(t, { config: (text) => oneApproval(text) + limits + more });
  await Promise.all(names.map((name) => seedHealthy(testEnv, name)));
  const clock = new JumpClock();
  const startBot = () => testEnv.startBot({ clock, pace: noRateLimit });
  return { testEnv, clock, startBot, bot: await startBot(), ...timedSteps(testEnv, clock) };
}

test("a return on one bot", async (t) => {
  const names = ["frozen", "refused", "denied", "lost", "raced", "worse", "glass", "ruled", "other", "left"];
  const { testEnv, clock, bot, say, start, run, soon, pass, heard, told } = await startWith(
    t,
    names,
    breakGlassSection(),
  );
  const forbidden = { status: 403 };

  await t.test("it tells of a later freeze, calls people while it waits for that, and runs after it", async () => {
    const card = await run("scale shop/frozen 3 for 5m");
    await run("freeze production/shop for 1h because of the sale");
    await pass(minuteMs);
    await soon(card, /The freeze fz-\w+ holds the return/);
    await heard(new RegExp(`${ana}.*holds the return`, "s"));
    await pass(4 * minuteMs);
    await heard(/the return waits.*frozen/);
    for (const calls of [1, 2]) {
      await pass(16 * minuteMs);
      await waitFor("the call", () => told(card, new RegExp(`${ben}.*NOT returned yet.*frozen`, "s")).length === calls);
    }
    assert.equal(replicasOf(testEnv, "frozen"), 3);
    await pass(30 * minuteMs);
    await soon(card, /Returned and verified/);
    assert.deepEqual(writtenTo(testEnv, "frozen"), ["3", "2"]);
    assert.equal(told(card, /return waits/).length, 1);
  });

  await t.test(
    "Guarantee (execution): A return that fails calls people with the command, and is tried again",
    async () => {
      const card = await run("scale shop/refused 3 for 1h");
      faultOnce(testEnv.cluster, isWriteTo("refused"), forbidden);
      await say(`cancel ${ownId(card)}`);
      const call = /refused in shop.*NOT returned yet.*scale \S+refused 2/s;
      await waitFor("the call", () => told(card, new RegExp(`${ana}.*${ben}.*${call.source}`, "s")).length === 1);
      const inChannel = () => testEnv.slack.messages("#platform-approvals").filter(({ threadTs }) => !threadTs);
      await waitFor("the post", () => inChannel().some((one) => call.test(messageText(one))));
      assert.match(await say("temporary"), /NOT returned yet/);
      await pass(15 * minuteMs);
      await soon(card, /Returned and verified/);
      assert.equal(replicasOf(testEnv, "refused"), 2);
    },
  );

  await t.test("a second change that is not written takes nothing over", async () => {
    const first = await run("scale shop/denied 3 for 1h");
    faultOnce(testEnv.cluster, isWriteTo("denied"), forbidden);
    await soon(await start("scale shop/denied 4 for 2h"), /nothing to return/);
    await say(`cancel ${ownId(first)}`);
    await soon(first, /Returned and verified/);
    assert.equal(replicasOf(testEnv, "denied"), 2);
  });

  await t.test("a change whose answer was lost is returned", async () => {
    faultOnce(testEnv.cluster, isWriteTo("lost"), { dropReplyAfterEffect: true });
    const card = await start("scale shop/lost 3 for 5m");
    await soon(card, /To do it now/);
    await pass(5 * minuteMs);
    await soon(card, /Returned and verified/);
    assert.equal(replicasOf(testEnv, "lost"), 2);
  });

  await t.test("a change that comes while the return asks for its turn takes its place", async () => {
    const first = await run("scale shop/raced 3 for 1h");
    const held = Promise.withResolvers<void>();
    const arrived = Promise.withResolvers<void>();
    faultOnce(testEnv.cluster, isWriteTo("raced"), { heldUntil: held.promise }, arrived.resolve);
    const second = await start("scale shop/raced 4 for 1h");
    await arrived.promise;
    await say(`cancel ${ownId(first)}`);
    const isRequested = () => JSON.stringify(testEnv.slack.messages("#general")).includes(`Return of ${ownId(first)}`);
    await waitFor("the first return", isRequested).finally(held.resolve);
    await soon(first, /has taken over/);
    await soon(second, /Done and verified/);
    await say(`cancel ${ownId(second)}`);
    await soon(second, /Returned and verified/);
    assert.deepEqual([writtenTo(testEnv, "raced"), told(first, /NOT/)], [["3", "4", "2"], []]);
  });

  await t.test("the automatic undo ends the time", async () => {
    const card = await run("scale shop/worse 3 for 1h --undo-if-worse");
    assert.match(await say("scale shop/worse 4 --undo-if-worse"), /would restore the temporary value/);
    crashOnePod(testEnv, "worse");
    assert.match(await soon(card, /Undone and verified/), /has set replicas for good/);
    assert.doesNotMatch(await say("temporary"), /worse/);
  });

  await t.test("break-glass covers the return", async () => {
    const card = await requestChange(testEnv, ana, "scale shop/glass 3 for 1h");
    await breakGlass(testEnv, ana, { id: ownId(card), target: "glass" });
    await soon(card, /Done and verified/);
    await say(`cancel ${ownId(card)}`);
    await soon(card, /Returned and verified/);
  });

  await t.test(
    "Guarantee (policy): A changed policy decides a return again, and counts the votes of its change",
    async () => {
      const [ruled, other] = [await run("scale shop/ruled 3 for 1h"), await run("scale shop/other 3 for 1h")];
      const rule = {
        name: "ruled",
        when: { verbs: "scale", names: "ruled" },
        approvals: { count: 1, from: "security" },
      };
      writeFileSync(testEnv.configFile, withRules(readFileSync(testEnv.configFile, "utf8"), rule));
      await bot.reload();
      await run("policy apply because of a new rule");
      for (const card of [ruled, other]) await say(`cancel ${ownId(card)}`);
      await soon(other, /Returned and verified/);
      await heard(/NOT returned yet.*needs.*security/s);
      assert.equal(replicasOf(testEnv, "ruled"), 3);
      const asking = await testEnv.card(({ text }) => text.includes(`Return of ${ownId(ruled)}`));
      for (const user of [ben, eve]) await approve(testEnv, user, asking);
      await soon(ruled, /Returned and verified/);
    },
  );

  await t.test(
    "Guarantee (sign-in): Nothing is returned in the name of somebody who has left, and people are called until it is done",
    async () => {
      const card = await run("scale shop/left 3 for 20m");
      testEnv.slack.setUser(ana, { deleted: true });
      await pass(20 * minuteMs);
      await heard(/left in shop.*NOT returned yet.*can't act as/s);
      await pass(15 * minuteMs);
      await withFastTime(
        clock,
        waitFor("the reminder", () => told(card, /NOT returned/).length === 2),
      );
      assert.equal(replicasOf(testEnv, "left"), 3);
      const object = testEnv.cluster.objects.get(shop("left")) ?? assert.fail();
      testEnv.cluster.objects.put({ ...object, spec: { ...(object.spec as object), replicas: 2 } });
      await pass(minuteMs);
      await soon(card, /is back already/);
    },
  );
});

test("Guarantee (audit): After a restore nothing is returned, and people are told what to do by hand", async (t) => {
  const { testEnv, startBot, run, pass, heard, say } = await startWith(t, ["restored"]);
  await run("scale shop/restored 3 for 1h");
  await testEnv.stopBot();
  await takeSnapshot(testEnv).restore();
  await startBot();
  await heard(/will NOT return this.*restored.*scale \S+restored 2/s);
  await pass(hourMs);
  assert.doesNotMatch(await say("temporary"), /restored/);
  assert.equal(replicasOf(testEnv, "restored"), 3);
});

test("a return follows its renamed cluster", async (t) => {
  const here = await startTwoClusters(t);
  const { run, say, soon } = timedSteps(here.testEnv, here.clock);
  const before = replicasOf(here.testEnv, "search");
  const card = await run("scale east:shop/search 5 for 1h");
  here.configure(["paris", "east"], ["west", "west"]);
  assert.match(messageText(await run("policy apply because of the new name")), /the return of r-/);
  await here.restart();
  await say(`cancel ${ownId(card)}`);
  await soon(card, /Returned and verified/);
  assert.equal(replicasOf(here.testEnv, "search"), before);
});

test("the return of a private change stays in its incident, and others don't see it in lists", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  const { slack, clock } = testEnv;
  const { say, pass } = timedSteps(testEnv, clock);
  const { room } = await declareIncident(testEnv, "a leak --private");
  await slack.as(ana).command(room, "/ops", "scale shop/search 5 for 5m");
  const card = await waitForPost(testEnv, room, /^Scale search.* waits to be approved/);
  await testEnv.idle();
  for (const user of [ben, finn]) {
    const copy = await slack.waitUntil(
      () => slack.directMessages(user).find(({ text }) => text.includes("waits to be approved")),
      "a copy of the card",
      60_000,
    );
    await approve(testEnv, user, copy);
  }
  await waitForPost(testEnv, room, /for 5m.*To do it now/);
  for (const read of ["temporary", "status shop/search"]) assert.doesNotMatch(await say(read, dev), /for 5m/);
  const later = await say("scale shop/search 6 --dry-run", dev);
  assert.match(later, /An earlier request has set replicas/);
  assert.doesNotMatch(later, new RegExp(ownId(card)));
  await pass(5 * minuteMs);
  await withFastTime(clock, waitForPost(testEnv, room, /Returned and verified/));
  const outside = ["#general", "#platform-approvals"].flatMap((name) => slack.messages(name).map(messageText));
  assert.doesNotMatch(outside.join(), /Scale search/);
});

test("an agent's change is returned on the votes that it got, as its person, after their sign-in has expired", async (t) => {
  const clock = new JumpClock();
  const testEnv = await startAgentTestEnv(t, { config: oneApproval, bot: { clock } });
  const caller = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  const before = replicasOf(testEnv, "search");
  const proposed = await callTool(caller, "propose_change", { command: "scale shop/search 5 for 2d", reason: "load" });
  const card = await cardOf(testEnv, textAt(proposed, "structuredContent", "plan_id"));
  const { pass, soon } = timedSteps(testEnv, clock);
  await approve(testEnv, ben, card);
  await soon(card, /Done and verified/);
  await pass(48 * hourMs);
  await soon(card, /Returned and verified/);
  assert.equal(replicasOf(testEnv, "search"), before);
  const [change, back] = testEnv.cluster.requests().filter(isWriteTo("search"));
  assert.ok(change?.impersonated);
  assert.equal(back?.impersonated?.user, change.impersonated.user);
});
