// Tests when the directory answers by its cache, by Slack, or by Slack's last answers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { WebAPIRateLimitedError } from "@slack/web-api";
import type { Person } from "../../../src/core/person.ts";
import { answerIds, type SlackFacts } from "../../../src/core/records/slack-answer.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../../src/core/refusal.ts";
import type { Directory } from "../../../src/integrations/slack/directory.ts";
import { type FallbackSettings, withLastAnswers } from "../../../src/integrations/slack/directory-fallback.ts";
import { codeOf } from "../../approvals/make.ts";
import { group, hour, makePerson, start } from "../../identity/make.ts";
import { HandClock } from "../../support/hand-clock.ts";

const refused = refuse("identity-unknown", "Slack refuses.", "Try again.");
const silence = withDetail({ kind: "no-answer" }, refuse("identity-unknown", "Slack is silent.", "Try again."));
const left = refuse("not-a-member", "The account is deactivated.", "Ask the admin.");
const fresh = makePerson("fresh");
const channel = { name: "shop", isDirect: false };
const [leads, newcomers] = [group("leads", { members: ["ann"] }), group("newcomers", { members: ["new"] })];
const last: Readonly<Record<string, SlackFacts>> = {
  [answerIds.person("ann")]: { kind: "member", name: "recalled", zone: "UTC" },
  [answerIds.channel("C1")]: { kind: "channel", channel },
  [answerIds.channelName("shop")]: { kind: "channel-id", channelId: "C1" },
};
const find = (id: string) => (last[id] === undefined ? null : { id, at: start, facts: last[id] });

function directory(live: Partial<Directory>, { isAway = false, isApproved = false } = {}): Directory {
  const settings = {
    home: { teamId: "T1", enterpriseId: null },
    clock: new HandClock(start),
    groups: () => [leads, newcomers],
    restricting: () => new Set(),
    trustForMs: isApproved ? null : hour,
    answers: { read: async () => find },
    outage: { isAway: () => isAway, unlessAway: (lookup: unknown) => lookup, noteSilence: () => undefined },
  } as unknown as FallbackSettings;
  return withLastAnswers({ known: () => null, knownChannel: () => null, ...live } as Directory, settings);
}

const away = { isAway: true };
const approved = { isApproved: true };
const shown = (found: Person | Refusal): string => (isRefusal(found) ? found.message : found.name);

test("a last answer stands in for silence, and for a refusal only in approved work", async () => {
  for (const [state, userId, answer, expected] of [
    [{}, "ann", fresh, /fresh/],
    [{}, "ann", silence, /recalled/],
    [{}, "ann", refused, /refuses/],
    [approved, "ann", fresh, /fresh/],
    [approved, "ann", refused, /recalled/],
    [approved, "ann", left, /deactivated/],
    [approved, "new", refused, /refuses/],
    [away, "ann", fresh, /recalled/],
    [away, "new", fresh, /fresh/],
    [away, "new", silence, /no earlier answer/],
  ] as const) {
    const found = await directory({ person: async () => answer }, state).person(userId);
    assert.match(shown(found), expected, JSON.stringify([state, userId, shown(answer)]));
  }
});

test("a cached answer comes before a stored one", async () => {
  const cached = directory({ known: () => left, knownChannel: () => refused }, away);
  assert.equal(await cached.person("ann"), left);
  assert.equal(await cached.channel("C1"), refused);
});

test("a group of which nobody is recalled is unknown, not empty", async () => {
  const people = directory({ members: async () => silence });
  assert.equal(codeOf(await people.members(leads.name)), "not refused");
  assert.equal(codeOf(await people.members(newcomers.name)), "identity-unknown");
});

test("no last answer stands in for a channel about which a recent one is demanded", async () => {
  const people = directory({ channel: async () => silence });
  assert.equal(await people.channel("C1"), channel);
  assert.equal(await people.channel("C1", 1_000), silence);
});

test("a channel's id is recalled only while Slack is silent, and an unknown one stays an error", async () => {
  const answering = { channelId: async () => "C2" };
  assert.equal(await directory(answering).channelId("shop"), "C2");
  assert.equal(await directory(answering, away).channelId("shop"), "C1");

  const failing = (error: Error) => directory({ channelId: () => Promise.reject(error) });
  assert.equal(await failing(new Error("hung up")).channelId("shop"), "C1");
  await assert.rejects(failing(new Error("hung up")).channelId("other"), /hung up/);
  await assert.rejects(failing(new WebAPIRateLimitedError(1)).channelId("shop"), WebAPIRateLimitedError);
});

test("a name is recalled only while Slack is away", async () => {
  const live = { nameOf: async () => "fresh" };
  assert.equal(await directory(live).nameOf("ann"), "fresh");
  assert.equal(await directory(live, away).nameOf("ann"), "recalled");
});
