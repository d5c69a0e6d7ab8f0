// Tests who may request and vote in which channels, group lookup, cache age, and failing closed.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { LocalSlack } from "../../../demo/slack/local-slack.ts";
import { defaultUsers, person } from "../../../demo/slack/seed.ts";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { asGroupName, type GroupName } from "../../../src/core/ids.ts";
import type { Clock } from "../../../src/core/ports/clock.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { makeClients } from "../../../src/integrations/slack/clients.ts";
import { type Directory, makeDirectory } from "../../../src/integrations/slack/directory.ts";
import { checkMembership, isShared } from "../../../src/integrations/slack/directory-rules.ts";
import { fetchWorkspace } from "../../../src/integrations/slack/workspace.ts";
import { ANA, BEN, realClock, recordingLog } from "../../support/slack-harness.ts";

const leads = asGroupName("payments-leads");
const lost = asGroupName("lost");
const crowd = asGroupName("crowd");
const called = (slack: LocalSlack, method: string) => slack.calls().filter((call) => call.method === method).length;
const home = { teamId: "T1", enterpriseId: null, botUserId: "U9", botId: "B9", teamName: "x" };

const many = Array.from({ length: 150 }, (_, index) =>
  person({ id: `U0MANY${1000 + index}`, name: `many${index}`, realName: "", title: "", onPage: false }),
);

async function onDirectory(
  test: (bench: {
    readonly slack: LocalSlack;
    readonly directory: Directory;
    readonly pass: (ms: number) => void;
    readonly log: ReturnType<typeof recordingLog>;
  }) => Promise<void>,
  restricting: readonly GroupName[] = [],
): Promise<void> {
  const users = [
    ...defaultUsers,
    person({ id: "U0OTHTEAM", name: "otto", realName: "Otto", title: "", teamId: "T0OTHER01" }),
    ...many,
  ];
  const slack = await startLocalSlack({ port: 0, limits: "off", users });
  let ahead = 0;
  const clock: Clock = { now: () => Date.now() + ahead, wait: realClock.wait };
  const log = recordingLog();
  const { lookup } = makeClients({ botToken: slack.botToken, apiUrl: slack.apiUrl, log });
  const directory = makeDirectory({
    api: lookup,
    home: await fetchWorkspace(lookup),
    clock,
    log,
    groups: () => [
      { name: leads, members: [ANA, "U0GONE001"], slackUserGroup: "payments-leads" },
      { name: crowd, members: many.map(({ id }) => id), slackUserGroup: null },
      { name: lost, members: [], slackUserGroup: "no-such-handle" },
    ],
    groupMaxAgeMs: () => 300_000,
    restricting: () => new Set(restricting),
  });
  try {
    await test({
      slack,
      directory,
      log,
      pass: (ms) => {
        ahead += ms;
      },
    });
  } finally {
    await slack.stop();
  }
}

const codeOf = (answer: unknown): string => (isRefusal(answer) ? answer.code : "ok");

describe("people and channels", () => {
  it("Guarantee (approvals): Bots, guests, deactivated accounts and people of other workspaces can neither request nor approve", () =>
    onDirectory(async ({ directory }) => {
      const kinds = {
        [ANA]: "ok",
        U0FINN001: "ok",
        U0GUEST01: "not-a-member",
        U0SOLO001: "not-a-member",
        U0GONE001: "not-a-member",
        U0STRANG1: "not-a-member",
        U0OTHTEAM: "not-a-member",
        U0OTHBOT1: "not-a-member",
        USLACKBOT: "not-a-member",
        U0NOBODY1: "not-a-member",
      };
      for (const [user, code] of Object.entries(kinds)) assert.equal(codeOf(await directory.person(user)), code, user);
    }));

  it("of four kinds of channels only those without other organisations pass", () =>
    onDirectory(async ({ slack, directory }) => {
      assert.equal(codeOf(await directory.channel("C0PAYMENT")), "ok");
      assert.equal(codeOf(await directory.channel("C0PARTNER")), "shared-channel");
      assert.equal(codeOf(await directory.channel("C0UNKNOWN")), "identity-unknown");
      slack.failNext("conversations.info", { error: "internal_error" }, 2);
      assert.equal(codeOf(await directory.channel("C0GENERAL")), "identity-unknown");
    }));

  it("a field that is missing counts against the account", () => {
    const full = {
      id: "U1",
      team_id: "T1",
      deleted: false,
      is_bot: false,
      is_restricted: false,
      is_ultra_restricted: false,
    };
    assert.equal(checkMembership(full, home), null);
    for (const field of Object.keys(full)) {
      assert.notEqual(
        checkMembership(Object.fromEntries(Object.entries(full).filter(([name]) => name !== field)), home),
        null,
        field,
      );
    }
  });

  it("channels that are shared, or about to be, are shared", () => {
    assert.equal(isShared({ is_ext_shared: false }, home), false);
    assert.equal(isShared({ is_shared: true, is_org_shared: true }, home), false);
    for (const facts of [
      { is_ext_shared: true },
      { is_pending_ext_shared: true },
      { is_shared: true },
      { pending_shared: ["T2"] },
      { connected_team_ids: ["T2"] },
      { shared_team_ids: ["T1", "T2"] },
    ]) {
      assert.equal(isShared(facts, home), true, JSON.stringify(facts));
    }
  });
});

describe("groups and age", () => {
  it("a group is its configured members and Slack's, less those who cannot vote", () =>
    onDirectory(async ({ directory }) => {
      const members = await directory.members(leads);
      assert.ok(!isRefusal(members));
      assert.deepEqual(members.map(({ userId }) => userId).sort(), [ANA, BEN, "U0CHLOE01"].sort());
      const ben = await directory.person(BEN);
      assert.ok(!isRefusal(ben));
      assert.deepEqual(ben.groups, [leads]);
      assert.equal(ben.human, "slack:T0LOCAL01/U0BEN0001");
      assert.equal(codeOf(await directory.members(asGroupName("nobody"))), "identity-unknown");
    }));

  it("of a group that Slack does not have nobody is a member, all else goes on, and its members are refused", () =>
    onDirectory(async ({ directory, log, pass }) => {
      const warnings = () => log.told.filter(({ fields }) => fields.group === lost).length;
      const ben = await directory.person(BEN);
      assert.ok(!isRefusal(ben), JSON.stringify(ben));
      assert.deepEqual(ben.groups, [leads]);
      assert.equal(codeOf(directory.known(BEN)), "ok");
      assert.equal(codeOf(await directory.person(ANA)), "ok");
      assert.equal(warnings(), 1);
      assert.equal(codeOf(await directory.members(lost)), "identity-unknown");
      assert.equal(codeOf(await directory.members(leads)), "ok");
      pass(15_000);
      assert.equal(directory.known(BEN), null);
      assert.equal(codeOf(await directory.person(BEN)), "ok");
    }));

  it("a group that takes something from its members is missed by everybody: not to know it sets nobody free", () =>
    onDirectory(
      async ({ directory }) => assert.equal(codeOf(await directory.person(BEN)), "identity-unknown"),
      [lost],
    ));

  it("what is kept is not believed after the clock was put back: its age is not known then", () =>
    onDirectory(async ({ slack, directory, pass }) => {
      await directory.person(BEN);
      pass(-3_600_000);
      assert.equal(directory.known(BEN), null);
      slack.failNext("users.info", { error: "internal_error" }, 9);
      assert.equal(codeOf(await directory.person(BEN)), "identity-unknown");
    }));

  it("what is younger than a minute is kept; older while Slack is unreachable is a no", () =>
    onDirectory(async ({ slack, directory, pass }) => {
      assert.equal(directory.known(BEN), null);
      await directory.person(BEN);
      assert.equal(codeOf(directory.known(BEN)), "ok");
      slack.failNext("users.info", { error: "internal_error" }, 9);
      assert.equal(codeOf(await directory.person(BEN)), "ok");
      pass(60_001);
      assert.equal(directory.known(BEN), null);
      assert.equal(codeOf(await directory.person(BEN)), "identity-unknown");
      slack.clearFaults();
      slack.setUser(BEN, { deleted: true });
      assert.equal(codeOf(await directory.person(BEN)), "not-a-member");
    }));

  it("groups older than their limit while Slack is unreachable are a no, for members and for each person", () =>
    onDirectory(async ({ slack, directory, pass }) => {
      await directory.members(leads);
      slack.failNext("usergroups.list", { error: "internal_error" }, 9);
      pass(299_000);
      assert.equal(codeOf(await directory.members(leads)), "ok");
      pass(2_000);
      assert.equal(codeOf(await directory.members(leads)), "identity-unknown");
      assert.equal(codeOf(await directory.person(BEN)), "identity-unknown");
    }));

  it("all user groups are in one answer, by handle and by id", () =>
    onDirectory(async ({ slack, directory }) => {
      await Promise.all([ANA, BEN, "U0FINN001"].map(directory.person));
      await directory.members(leads);
      assert.equal(called(slack, "usergroups.list"), 1);
    }));

  it("a group of many is read by pages, and what came along is not asked for again", () =>
    onDirectory(async ({ slack, directory, pass }) => {
      const members = await directory.members(crowd);
      assert.ok(!isRefusal(members) && members.length === 150);
      assert.equal(called(slack, "users.info"), 0);
      assert.equal(called(slack, "users.list"), 1);
      await directory.person(BEN);
      assert.equal(called(slack, "users.info"), 0);
      pass(240_000);
      assert.equal(((await directory.members(crowd)) as readonly unknown[]).length, 150);
      assert.equal(called(slack, "users.list"), 1, "for a list, accounts may be as old as groups");
    }));

  it("where pages do not come, a group of many is asked for one by one, at the pace that Slack asks for", () =>
    onDirectory(async ({ slack, directory }) => {
      slack.failNext("users.list", { error: "limit_required" });
      slack.failNext("users.info", { retryAfter: 1 }, 3);
      const members = await directory.members(crowd);
      assert.ok(!isRefusal(members) && members.length === 150);
    }));

  it("names of channels are found in one listing for all who ask, and an id that was found is kept", () =>
    onDirectory(async ({ slack, directory, pass }) => {
      const names = ["#general", "payments", "#countersign-audit", "#nowhere"];
      const ids = await Promise.all(names.map(directory.channelId));
      assert.deepEqual(ids.slice(0, 3), ["C0GENERAL", "C0PAYMENT", "C0AUDITCH"]);
      assert.ok(isRefusal(ids[3]));
      await directory.channelId("#nowhere");
      assert.equal(called(slack, "conversations.list"), 1);
      pass(3_600_000);
      slack.failNext("*", { error: "internal_error" }, 99);
      assert.equal(await directory.channelId("#payments"), "C0PAYMENT");
      await assert.rejects(async () => directory.channelId("#nowhere"));
      slack.clearFaults();
      slack.setChannel("#general", { name: "nowhere" });
      assert.equal(await directory.channelId("#nowhere"), "C0GENERAL");
    }));

  it("a channel is found by its name, and a missing one is named", () =>
    onDirectory(async ({ directory }) => {
      assert.equal(await directory.channelId("#platform-approvals"), "C0APPROVE");
      assert.equal(await directory.channelId("C0PAYMENT"), "C0PAYMENT");
      const missing = await directory.channelId("#nowhere");
      assert.ok(isRefusal(missing) && missing.message.includes("#nowhere"));
    }));
});
