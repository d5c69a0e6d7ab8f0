// Tests that no replica takes the bot's own edits for tampering, and that each still notices somebody else's.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { BOT_ID, BOT_USER } from "../../../demo/slack/seed.ts";
import { message } from "../../../src/core/messages/message.ts";
import { openSlackSession, type SlackSession } from "../../../src/integrations/slack/connect.ts";
import { makeSender } from "../../../src/integrations/slack/outbox/sender.ts";
import { makeOwnPosts } from "../../../src/integrations/slack/own-posts.ts";
import { comparableText } from "../../../src/integrations/slack/receive/comparable-text.ts";
import { eventually, HandClock } from "../../support/hand-clock.ts";
import { memoryOutbox } from "../../support/memory-outbox.ts";
import {
  ANA,
  fakeSurface,
  realClock,
  recordingLog,
  settingsFor,
  signedHeaders,
  startSlackHarness,
} from "../../support/slack-harness.ts";

const noRateLimit = { take: () => 0, giveBack: () => undefined, hold: () => undefined };
const channel = "C0PAYMENT";
const said = (text: string) => message(text, [{ kind: "text", text: [text] }]);
const blocksOf = (text: string) => [{ type: "section" as const, text: { type: "plain_text" as const, text } }];

/** All events go to the first replica. */
async function twoReplicas(t: TestContext) {
  const surface = fakeSurface({
    command: async () => ({ kind: "message", audience: "channel", message: said("asked"), announces: "r-0000001" }),
  });
  const { slack, reached: first, connection, stop } = await startSlackHarness("http", surface);
  t.after(stop);
  const second = await openSlackSession(settingsFor(slack, "http"), { clock: realClock, log: recordingLog() });
  const store = memoryOutbox();
  let lease = { holder: first, since: 1 };
  const senderOf = (replica: SlackSession) =>
    makeSender(
      replica,
      store,
      { heldSince: () => (lease.holder === replica ? lease.since : null) },
      { joins: false, pace: noRateLimit },
    );
  const senders = new Map([first, second].map((replica) => [replica, senderOf(replica)]));
  const send = async (replica: SlackSession, text: string) => {
    if (lease.holder !== replica) lease = { holder: replica, since: lease.since + 1 };
    const to = { channelId: channel, thread: null };
    store.put({ key: "card", living: true, to, request: null, lane: "card", message: said(text) }, Date.now());
    assert.equal(await senders.get(replica)?.round(), 1);
  };
  const update = (ts: string, text: string) =>
    second.clients.outbox.call("chat.update", { channel, ts, text, blocks: blocksOf(text) });
  /** Deletes the post, so that all events before that have been handled. */
  const reported = async (ts: string) => {
    await second.clients.outbox.call("chat.delete", { channel, ts });
    await eventually(() => surface.asked.altered.some(({ how }) => how === "deleted"));
    return surface.asked.altered.filter(({ how }) => how === "edited").map(({ by }) => by);
  };
  const editedBy = async (ts: string, user: string) => {
    const post = { ts, bot_id: BOT_ID };
    const event = { type: "message", subtype: "message_changed", channel, event_ts: user, previous_message: post };
    const edited = { ...event, message: { ...post, text: "approved", edited: { user, ts } } };
    const body = JSON.stringify({ type: "event_callback", team_id: slack.team.id, event: edited });
    const headers = { ...signedHeaders(slack.signingSecret, body, Date.now()), "content-type": "application/json" };
    await fetch(`http://127.0.0.1:${connection.port}/slack/events`, { method: "POST", headers, body });
  };
  const newest = () => slack.messages(channel).at(-1) ?? assert.fail();
  return { slack, first, second, send, update, reported, editedBy, newest };
}

test("Guarantee (slack): No replica takes an update by another one for tampering, whichever of them posted first", async (t) => {
  for (const order of ["222", "122", "1212", "2112"]) {
    const { first, second, send, reported, newest } = await twoReplicas(t);
    for (const [step, replica] of [...order].entries()) await send(replica === "1" ? first : second, `step ${step}`);
    assert.equal(newest().edited?.user, BOT_ID);
    assert.deepEqual(await reported(newest().ts), [], order);
  }
});

test("an announcement that one replica posts is updated by the one that sends", async (t) => {
  const { slack, second, send, update, reported } = await twoReplicas(t);
  await send(second, "a card");
  await slack.as(ANA).command(channel, "/ops", "restart cart");
  const { ts } = await slack.waitForMessage(({ text }) => text === "asked");
  await second.clients.lookup.call("auth.test", {});
  await update(ts, "ended");
  assert.deepEqual(await reported(ts), []);
});

test("Guarantee (slack): An edit by a person or another app is reported by any replica, and one with the bot's token by the sender", async (t) => {
  const { first, second, send, update, reported, editedBy, newest } = await twoReplicas(t);
  await send(second, "waiting");
  const { ts } = newest();
  for (const editor of [ANA, "B0OTHERAPP", BOT_ID, BOT_USER]) await editedBy(ts, editor);
  await send(first, "running");
  await update(ts, "approved");
  assert.deepEqual(await reported(ts), [ANA, "B0OTHERAPP", BOT_USER]);
});

test("events that Slack repeats minutes later are about the bot's own versions, also those from before a restart", () => {
  const clock = new HandClock();
  const posts = makeOwnPosts(2, clock);
  const isOurs = (ts: string, text: string, at: number) =>
    posts.isOurs("C1", ts, comparableText({ blocks: blocksOf(text) }), at);
  for (let step = 0; step < 9; step += 1)
    posts.wrote("C1", "1", blocksOf(`v${step}`), step === 0 ? "posted" : "updated");
  posts.wrote("C1", "2", blocksOf("after"), "updated");
  clock.advance(360_000);
  assert.deepEqual([isOurs("1", "v1", 1), isOurs("1", "other", 1)], [true, false]);
  assert.deepEqual([isOurs("2", "after", 5), isOurs("2", "before", 4), isOurs("2", "other", 6)], [true, null, false]);
  clock.advance(60_000);
  assert.deepEqual([isOurs("1", "v1", 9), isOurs("1", "v8", 9), isOurs("2", "before", 4)], [false, true, false]);
});
