// Tests what Slack's last answers say about people, groups and channels, and when they don't count.

import assert from "node:assert/strict";
import { test } from "node:test";
import { asGroupName } from "../../../src/core/ids.ts";
import { answerIds, type SlackFacts } from "../../../src/core/records/slack-answer.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import {
  type Recollection,
  recallChannel,
  recallMemberIds,
  recallPerson,
  recallSeveral,
} from "../../../src/integrations/slack/recall.ts";
import { codeOf } from "../../approvals/make.ts";
import { group, hour, start } from "../../identity/make.ts";

const leads = group("leads", { slackUserGroup: "S1", members: ["ben"] });
const listing = (S1: readonly string[] | null) =>
  ({ [answerIds.groups]: { kind: "groups", members: { S1 } } }) as const;
const member = (name: string) => ({ [answerIds.person(name)]: { kind: "member", name, zone: "UTC" } }) as const;

function knowing(more: Readonly<Record<string, SlackFacts>>): Recollection {
  const all: typeof more = { ...member("ann"), ...member("ben"), ...member("cleo"), ...more };
  return {
    find: (id) => (all[id] === undefined ? null : { id, at: start, facts: all[id] }),
    now: start,
    trustForMs: hour,
    home: { teamId: "T1", enterpriseId: null, botUserId: "U0", botId: "B0", teamName: "Example" },
    groups: [leads],
    restricting: new Set(),
  };
}

function groupsOf(known: Recollection, userId = "ann"): readonly string[] | string {
  const person = recallPerson(known, userId);
  return isRefusal(person) ? person.code : person.groups;
}

const usual = knowing(listing(["ann"]));

test("a group has those whom Slack last listed, and those whom the policy names", () => {
  assert.deepEqual(
    ["ann", "ben", "cleo"].map((userId) => groupsOf(usual, userId)),
    [["leads"], ["leads"], []],
  );
  assert.deepEqual(recallMemberIds(usual, leads.name), ["ben", "ann"]);
  assert.equal(codeOf(recallMemberIds(usual, asGroupName("other"))), "identity-unknown");
});

test("a deleted user group gives no rights, and lifts no restriction", () => {
  const deleted = knowing(listing(null));
  const restricting = new Set([leads.name]);
  assert.deepEqual(groupsOf(deleted, "ben"), []);
  assert.equal(codeOf(recallMemberIds(deleted, leads.name)), "identity-unknown");
  assert.equal(groupsOf({ ...deleted, restricting }), "identity-unknown");
  assert.deepEqual(groupsOf({ ...usual, restricting }), ["leads"]);
});

test("nobody is recalled if the policy has a user group that Slack was never asked about", () => {
  assert.equal(groupsOf({ ...usual, groups: [group("new", { slackUserGroup: "S2" })] }), "identity-unknown");
  assert.equal(groupsOf(knowing({})), "identity-unknown");
  assert.deepEqual(groupsOf({ ...knowing({}), groups: [group("named", { members: ["ann"] })] }), ["named"]);
});

test("a list leaves out those without an answer, unless nobody has one", () => {
  assert.deepEqual(recallSeveral(usual, ["ann", "new"]), [recallPerson(usual, "ann")]);
  assert.deepEqual(recallSeveral(usual, ["new"]).map(codeOf), ["identity-unknown"]);
});

test("an answer that is too old or from the future counts only for approved work", () => {
  for (const now of [start + hour, start - 1]) {
    assert.equal(groupsOf({ ...usual, now }), "identity-unknown");
    assert.deepEqual(groupsOf({ ...usual, now, trustForMs: null }), ["leads"]);
  }
});

test("a deactivated account stays so, however old the answer is", () => {
  const known = knowing({ [answerIds.person("ann")]: { kind: "no-member", why: "a deactivated" } });
  assert.equal(groupsOf({ ...known, now: start + 2 * hour }), "not-a-member");
});

test("a channel that was last shared or hidden is not recalled", () => {
  const channel = { name: "shop", isDirect: false };
  const recalled = (facts: SlackFacts) => recallChannel(knowing({ [answerIds.channel("C1")]: facts }), "C1");
  assert.equal(recalled({ kind: "channel", channel }), channel);
  assert.equal(codeOf(recalled({ kind: "unusable-channel" })), "identity-unknown");
});

test("no answer counts once Slack has refused a lookup", () => {
  const refusal = { kind: "refused", code: "invalid_auth", args: {} } as const;
  assert.equal(
    groupsOf(knowing({ ...listing(["ann"]), [answerIds.method("users.info")]: refusal })),
    "identity-unknown",
  );
});
