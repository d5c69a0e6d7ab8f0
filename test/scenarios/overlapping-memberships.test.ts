// Tests that a membership with several grants is added once and stays until the last grant ends.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Config } from "../../src/core/config/config.ts";
import type { Member, MembershipOutcome } from "../../src/core/ports/access-targets.ts";
import type { RoleConfig } from "../../src/core/records/access.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { FakeAccessTarget } from "../support/fake-access-target.ts";
import { type GrantsEnv, grantAndApprove, startGrantsEnv, waitForDirectMessage } from "../support/grants.ts";
import { advanceTime, isRecorded, rateLimitRefillMs, waitForRecord, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, chloe, dev } from "../support/test-env.ts";

const minute = 60_000;
const hour = 60 * minute;
const member = `shop-reviewers gh-${dev}`;
const review = (length: string) => `grant <@${dev}> reviewers for ${length} because of a release`;

const reviewers: RoleConfig = {
  name: "reviewers",
  title: "Review changes of the shop",
  rules: null,
  scope: "cluster",
  credentials: [],
  bound: { kind: "membership", target: "github", name: "shop-reviewers" },
  maxForMs: 4 * hour,
  allowStreams: false,
};

/** Taking somebody out takes as long as `holdsUp` does. */
class SlowTarget extends FakeAccessTarget {
  holdsUp: () => Promise<void> = async () => undefined;

  override async remove(one: Member, role: string): Promise<MembershipOutcome> {
    await this.holdsUp();
    return super.remove(one, role);
  }
}

async function arrive(t: TestContext): Promise<{ readonly here: GrantsEnv; readonly github: SlowTarget }> {
  const github = new SlowTarget();
  const accessTargets = { get: (name: string) => (name === "github" ? github : null) };
  const over = (config: Config): Config => ({ ...config, access: { ...config.access, roles: [reviewers] } });
  return { github, here: await startGrantsEnv(t, undefined, () => ({ accessTargets, over })) };
}

test("a membership that several grants give is one: it stays until the last of them ends", async (t) => {
  const { here, github } = await arrive(t);
  const short = await grantAndApprove(here, review("30m"));
  const long = await grantAndApprove(here, review("2h"));
  const last = await grantAndApprove(here, review("4h"));
  assert.deepEqual(github.calls, [`add ${member}`]);
  await advanceTime(here, 31 * minute);
  await waitForDirectMessage(here, dev, new RegExp(`${short}.* has ended.*stays a member of shop-reviewers`, "s"));
  assert.ok(github.members.has(member));
  assert.match(
    await sendCommand(here.testEnv, ana, `revoke ${last}`),
    new RegExp(`stays a member .* through ${long}.*revoke ${long}`, "s"),
  );
  assert.match(await sendCommand(here.testEnv, ana, `revoke ${long}`), /is revoked: /);
  assert.deepEqual(github.calls, [`add ${member}`, `remove ${member}`]);
});

test("a grant that ends while the next one is carried out leaves it the membership", async (t) => {
  const { here, github } = await arrive(t);
  const { testEnv, clock } = here;
  await grantAndApprove(here, review("30m"));
  const card = await requestChange(testEnv, ana, review("2h"));
  let isOver = false;
  github.meanwhile = async () => {
    if (isOver || !(await isRecorded(testEnv, idOf(card), "execution.claimed"))) return;
    isOver = true;
    clock.jump(31 * minute);
  };
  for (const voter of [ben, chloe]) {
    await approve(testEnv, voter, card);
    clock.jump(rateLimitRefillMs);
  }
  await withFastTime(clock, waitForCardText(testEnv, card, /is done and verified/));
  await withFastTime(clock, waitForDirectMessage(here, dev, /has ended.*stays a member of shop-reviewers/s));
  assert.deepEqual([isOver, github.members.has(member), github.calls], [true, true, [`add ${member}`]]);
});

test("a grant that is carried out while the one before is taken away gives the membership anew", async (t) => {
  const { here, github } = await arrive(t);
  const { testEnv, clock } = here;
  const first = await grantAndApprove(here, review("30m"));
  const card = await requestChange(testEnv, ana, review("2h"));
  await approve(testEnv, ben, card);
  clock.jump(rateLimitRefillMs);
  let taken: Promise<unknown> = Promise.resolve();
  await new Promise<void>((isTaking, failed) => {
    github.holdsUp = async () => {
      isTaking();
      await approve(testEnv, chloe, card);
      await waitForRecord(testEnv, idOf(card), "execution.claimed");
    };
    taken = sendCommand(testEnv, ana, `revoke ${first}`);
    taken.catch(failed);
  });
  await withFastTime(clock, waitForCardText(testEnv, card, /is done and verified/));
  await taken;
  assert.deepEqual(
    [github.members.has(member), github.calls],
    [true, [`add ${member}`, `remove ${member}`, `add ${member}`]],
  );
});
