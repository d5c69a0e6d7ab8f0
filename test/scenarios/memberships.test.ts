// Tests expiring memberships in other systems: one recorded call, a lookup if its outcome is unknown, a read-back.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Config } from "../../src/core/config/config.ts";
import type { RoleConfig } from "../../src/core/records/access.ts";
import { FakeAccessTarget } from "../support/fake-access-target.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { rateLimitRefillMs, errorsOf, withFastTime, isRecorded, waitForRecord, advanceTime } from "../support/scenario-steps.ts";
import { approve, requestChange, waitForCardText, idOf, requestIn, sendCommand, sendCommandUntilSettled, messageText } from "../support/chat.ts";
import { ana, ben, chloe, dev, eve, startTestEnv, type TestEnv } from "../support/test-env.ts";

const hour = 3_600_000;

const reviewers: RoleConfig = {
  name: "reviewers",
  title: "Review changes of the shop",
  bound: { kind: "membership", target: "github", name: "shop-reviewers" },
  rules: null,
  scope: "cluster",
  credentials: [],
  maxForMs: 4 * hour,
  allowStreams: false,
};

const withFreeze = (text: string): string =>
  text.replace(
    "    - name: halt-at-once",
    "    - { name: freeze-at-once, when: { verbs: freeze, groups: engineers }, allow: true, replaces: two-people }\n    - name: halt-at-once",
  );

interface Here {
  readonly town: TestEnv;
  readonly clock: JumpClock;
  readonly github: FakeAccessTarget;
  readonly start: () => Promise<void>;
}

async function arrive(t: TestContext): Promise<Here> {
  const town = await startTestEnv(t, { config: withFreeze });
  const clock = new JumpClock();
  const github = new FakeAccessTarget();
  const accessTargets = { get: (name: string) => (name === "github" ? github : null) };
  const over = (config: Config): Config => ({ ...config, access: { ...config.access, roles: [reviewers] } });
  const start = async () => void (await town.startBot({ clock, accessTargets, over }));
  await start();
  return { town, clock, github, start };
}

async function asked({ town, clock }: Here, text: string, user = ana) {
  const card = await requestChange(town, user, text);
  await approve(town, ben, card);
  clock.jump(rateLimitRefillMs);
  await approve(town, chloe, card);
  return card;
}

const isIn = ({ github }: Here) => github.members.has(`shop-reviewers gh-${dev}`);

test("somebody becomes a member when it is countersigned, and is taken out at the end, each read back", async (t) => {
  const here = await arrive(t);
  const { town, clock, github } = here;
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  assert.match(messageText(card), /\+ add .*gh-U0DEV0001.*member of shop-reviewers on github/);
  assert.match(messageText(card), /membership-change/);
  await waitForCardText(town, card, /is done and verified/);
  assert.ok(isIn(here));
  assert.match(await sendCommand(town, ana, `grant <@${dev}> reviewers for 1h because twice`), /is a member .* already/);
  const longer = await asked(here, `extend ${idOf(card)} for 1h because it takes longer`);
  await waitForCardText(town, longer, /is done and verified/);
  await advanceTime(here, hour + 60_000);
  assert.ok(isIn(here));
  await advanceTime(here, hour);
  await town.slack.waitUntil(() => (isIn(here) ? undefined : true), "out again", 60_000);
  clock.jump(rateLimitRefillMs);
  assert.deepEqual(github.calls, [`add shop-reviewers gh-${dev}`, `remove shop-reviewers gh-${dev}`]);
  await town.stopBot();
  const records = (await town.records()).filter((record) => record.request === idOf(card));
  const codes = records.map((record) => record.code);
  assert.ok(codes.lastIndexOf("write.intended") < codes.lastIndexOf("write.done"));
  assert.equal(codes.at(-1), "grant.ended");
  assert.deepEqual(errorsOf(town), []);
});

test("an answer that was lost after it was done is found done, and not sent again", async (t) => {
  const here = await arrive(t);
  here.github.next.push("lost-after");
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  await withFastTime(here.clock, waitForCardText(here.town, card, /is done and verified/));
  assert.deepEqual(here.github.calls, [`add shop-reviewers gh-${dev}`]);
});

test("a call that was lost before it was done is looked up, and sent again", async (t) => {
  const here = await arrive(t);
  here.github.next.push("lost-before");
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  await withFastTime(here.clock, waitForCardText(here.town, card, /is done and verified/));
  assert.equal(here.github.calls.length, 2);
  assert.ok(isIn(here));
});

test("a system that says no ends the request with its words, and nothing is held", async (t) => {
  const here = await arrive(t);
  here.github.next.push("refused");
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  assert.match(await waitForCardText(here.town, card, /failed/), /GitHub says no/);
  assert.match(await sendCommandUntilSettled(here.town, ana, "grants", /is ending/), /Nobody has temporary access/);
  assert.match(await sendCommand(here.town, ana, `grant <@${eve}> reviewers for 1h because x`), /is not signed in/);
  here.github.isAway = true;
  assert.match(await sendCommand(here.town, ana, `grant <@${dev}> reviewers for 1h because x`), /GitHub did not answer/);
});

test("what somebody else changed between approval and execution is not what was approved", async (t) => {
  const here = await arrive(t);
  const card = await requestChange(here.town, ana, `grant <@${dev}> reviewers for 1h because of a release`);
  here.github.members.add(`shop-reviewers gh-${dev}`);
  await approve(here.town, ben, card);
  here.clock.jump(rateLimitRefillMs);
  await approve(here.town, chloe, card);
  assert.match(await waitForCardText(here.town, card, /failed/), /is a member of shop-reviewers on github already/);
  assert.deepEqual(here.github.calls, []);
});

test("revoked is said after the reading back; a membership by another way too is told", async (t) => {
  const here = await arrive(t);
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  await waitForCardText(here.town, card, /is done and verified/);
  here.github.next.push("lost-before");
  assert.match(await sendCommand(here.town, dev, `done ${idOf(card)}`), /is revoked:/);
  assert.ok(!isIn(here));
  const again = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  await waitForCardText(here.town, again, /is done and verified/);
  here.github.otherwise = "by the parent team shop.";
  assert.match(
    await sendCommand(here.town, dev, `done ${idOf(again)}`),
    /is still a member of shop-reviewers: by the parent team/,
  );
});

test("a membership that ended while the bot was down ends within five seconds of its start", async (t) => {
  const here = await arrive(t);
  const card = await asked(here, `grant <@${dev}> reviewers for 1h because of a release`);
  await waitForCardText(here.town, card, /is done and verified/);
  await here.town.stopBot();
  here.clock.jump(3 * hour);
  await here.start();
  const startedAt = Date.now();
  await here.town.slack.waitUntil(() => (isIn(here) ? undefined : true), "out again", 60_000);
  assert.ok(Date.now() - startedAt < 5_000);
});

test("a freeze that comes while the system is looked at stops the call to it", async (t) => {
  const here = await arrive(t);
  const { town, clock, github } = here;
  const card = await requestChange(town, ana, `grant <@${dev}> reviewers for 1h because of a release`);
  await approve(town, ben, card);
  clock.jump(rateLimitRefillMs);
  let isLate = false;
  // Looked at when it is planned again, and once more right before the call.
  github.meanwhile = async () => {
    if (isLate || !(await isRecorded(town, idOf(card), "execution.claimed"))) return;
    isLate = true;
    const freeze = await sendCommand(town, eve, "freeze everything because stop");
    await waitForRecord(town, requestIn(freeze), "execution.ended");
  };
  await approve(town, chloe, card);
  assert.match(await withFastTime(clock, waitForCardText(town, card, /failed/)), /Changes there are frozen .*stop/);
  assert.deepEqual(github.calls, []);
});
