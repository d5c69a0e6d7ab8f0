// Tests on which messages a vote button counts, and what a person is told who presses too early or too late.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CardOrigin } from "../../../src/core/ports/surface.ts";
import { summaryKey } from "../../../src/core/records/incident.ts";
import type { Request } from "../../../src/core/records/request.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { directKey } from "../../../src/dispatch/privacy/private-cards.ts";
import { cardKey } from "../../../src/dispatch/request/card-key.ts";
import { isOwnButton, isOwnCard } from "../../../src/dispatch/vote/own-buttons.ts";
import { openVote, vote } from "../../../src/dispatch/vote/vote.ts";
import { voteToken } from "../../../src/dispatch/vote/vote-token.ts";
import { ann, pending } from "../../approvals/fixtures.ts";
import { codeOf, start } from "../../approvals/make.ts";
import { sampleIncident } from "../../store/incident-samples.ts";
import { isLine } from "../../store/samples.ts";
import { depsOn, insert, nextId, sharedStore } from "../on-store.ts";

const store = await sharedStore();
const deps = depsOn(store, {
  clock: { now: () => start, wait: async () => undefined },
  config: { web: null },
  incidentChannels: { members: async () => ["asker"] },
} as unknown as Partial<Deps>);

/** A message that the bot has on record under this key. */
async function posted(key: string): Promise<CardOrigin> {
  const place = { channelId: "C7", ts: `${nextId()}.1` };
  await store.outbox.markSent([], { key, ...place, sentAt: start }, isLine);
  return place;
}

const press = async ({ id, version }: Request, card: CardOrigin): Promise<string> =>
  codeOf(await openVote(deps, ann, "approve", `${id}:${version}`, card));

const countsOn = async (key: string, request: Request): Promise<boolean> =>
  isOwnButton(deps, request, { userId: "ann", token: "", card: await posted(key) });

const unrecorded = { card: { channelId: "C2", ts: null } };
const inCardChannel = { channelId: "C2", ts: "9.9" };

test("whoever presses on a new or moved card before it is on record is told to try again", async () => {
  for (const state of ["planned", "pending"] as const) {
    const request = await insert(store, { ...pending(), ...unrecorded, state });
    assert.equal(await press(request, inCardChannel), "request-not-posted", state);
  }
});

test("a private view is not taken for an approver's copy that is still being posted", async () => {
  const request = await insert(store, { ...pending(), directTo: ["ann"] });
  const inDirect = { channelId: "D1", ts: "9.9" };
  assert.equal(await press(request, inDirect), "request-not-posted");
  assert.equal(await press(request, { ...inDirect, isPrivate: true }), "forged-vote");
});

test("nobody is told to try again on a request that ended before its card was on record", async () => {
  const request = await insert(store, { ...pending(), ...unrecorded, state: "cancelled", endedAt: start });
  assert.equal(await press(request, inCardChannel), "request-over");
});

test("a button from before an incident became private opens no form for somebody outside it", async () => {
  const incident = sampleIncident("inc-1", { isPrivate: true });
  const request = await insert(store, { ...pending(), incident: incident.id });
  await store.transact(async (tx) => {
    await tx.incidents.put(incident);
    await tx.incidents.putPrivate(request.id, incident.id);
  });
  const opened = await openVote(deps, ann, "approve", `${request.id}:1`, await posted(`announce:${request.id}`));
  assert.ok("code" in opened);
  assert.match(opened.message, /private/);
});

test("a form of an earlier version is told that the request changed, not that it expired", async () => {
  const request = await insert(store, { ...pending(), version: 2 });
  const token = voteToken({ request: { ...request, version: 1 }, choice: "approve", userId: "ann" }, start);
  const origin = { account: ann.account, channelId: "C2", threadTs: null, surface: "form", deliveryKey: "k" } as const;
  const input = { origin, request: request.id, version: 1, choice: "approve", token, reason: null } as const;
  const reply = await vote(deps, ann, input);
  assert.equal(reply.kind === "refusal" && reply.refusal.code, "stale-card");
});

test("a private card counts as soon as the outbox has it on record, and its public predecessor does not", async () => {
  const before = { ...pending(), ...unrecorded, id: nextId() };
  const moved = { ...before, directTo: [], moves: 1 };
  assert.equal(await isOwnCard(deps, moved, await posted(cardKey(moved))), true);
  assert.equal(await isOwnCard(deps, moved, await posted(cardKey(before))), false);
});

test("a copy of a private card counts only if it went to one of the request's approvers", async () => {
  const request = { ...pending(), id: nextId(), directTo: ["ann"] };
  assert.equal(await isOwnCard(deps, request, await posted(directKey(cardKey(request), "ann"))), true);
  assert.equal(await isOwnCard(deps, request, await posted(directKey(cardKey(request), "ben"))), false);
});

test("a form links to the card only if it was opened somewhere else", async () => {
  const request = await insert(store, pending());
  const linking = { ...deps, channels: { approvals: "C9" }, linkTo: () => "https://slack.example/card" };
  const linksFrom = async (card: CardOrigin) => {
    const form = await openVote(linking, ann, "approve", `${request.id}:1`, card);
    assert.ok("body" in form);
    return JSON.stringify(form.body).includes("https://slack.example/card");
  };
  assert.equal(await linksFrom(await posted(`announce:${request.id}`)), true);
  assert.equal(await linksFrom({ channelId: "C2", ts: request.card.ts ?? "" }), false);
});

test("a button in a digest counts only in a person's own, and for a request that they were asked about", async () => {
  const askedOf = (...userIds: string[]): Request => ({ ...pending(), asked: { rung: 1, userIds } });
  assert.equal(await countsOn("digest:ann:1", askedOf("ann", "ben")), true);
  assert.equal(await countsOn("digest:ben:1", askedOf("ann", "ben")), false);
  assert.equal(await countsOn("digest:ann:2", askedOf("ben")), false);
});

test("a button counts on the summary of the request's own incident, and on no other's", async () => {
  const [own, other] = [sampleIncident("inc-2"), sampleIncident("inc-3")];
  await store.transact((tx) => tx.incidents.put(own));
  const request = { ...pending(), incident: own.id };
  assert.equal(await countsOn(summaryKey(own), request), true);
  assert.equal(await countsOn(summaryKey(other), request), false);
});

test("a button on a message that is on record counts without a wait", async () => {
  const request = { ...pending(), id: nextId() };
  const clock = { ...deps.clock, wait: () => assert.fail("it waited") };
  const card = await posted(`announce:${request.id}`);
  assert.equal(await isOwnButton({ ...deps, clock }, request, { userId: "ann", token: "", card }), true);
});

test("the public card of an open request counts only once the request itself has its position", async () => {
  const request = { ...pending(), ...unrecorded, id: nextId() };
  const card = await posted(cardKey(request));
  assert.equal(await isOwnCard(deps, request, card), false);
  assert.equal(await isOwnCard(deps, { ...request, card }, card), true);
});
