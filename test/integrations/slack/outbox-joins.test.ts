// Tests which messages the outbox holds for what follows them, and that its rows in memory follow the store.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { message, type Piece } from "../../../src/core/messages/message.ts";
import type { OutboxReads } from "../../../src/core/ports/store.ts";
import type { OutboxMessage } from "../../../src/core/records/outbox.ts";
import { openSlackSession } from "../../../src/integrations/slack/connect.ts";
import { makeSender } from "../../../src/integrations/slack/outbox/sender.ts";
import { manualClock, temporaryStore } from "../../store/samples.ts";
import { recordingLog, settingsFor } from "../../support/slack-harness.ts";

const channelId = "C0APPROVE";
const pace = { take: () => 0, giveBack: () => undefined, hold: () => undefined };

const said = (text: string, more: Partial<OutboxMessage> = {}): OutboxMessage => ({
  key: text,
  living: false,
  to: { channelId, thread: null },
  request: null,
  lane: "story",
  message: message(text, [{ kind: "text", text: [text] }]),
  ...more,
});
const card = (text: string, routine = false) => said(text, { key: "card", living: true, lane: "card", routine });
const line = (text: string, routine: boolean, ts = "") =>
  said(text, { lane: "audit", routine, to: { channelId, thread: ts === "" ? null : { ts } } });

async function bench(t: TestContext) {
  const slack = await startLocalSlack({ port: 0, limits: "off" });
  t.after(() => slack.stop());
  const clock = manualClock(Date.now());
  const since = clock.now();
  const stores = { now: await temporaryStore(t, { clock }) };
  const reached = await openSlackSession(settingsFor(slack, "socket"), { clock, log: recordingLog() });
  const read: number[] = [];
  const after: OutboxReads["after"] = async (...of) => {
    const found = await stores.now.outbox.after(...of);
    read.push(...found.rows.map(({ id }) => id));
    return found;
  };
  const marks = { ...stores.now.outbox, after, undelivered: async () => "drop" as const, fileRefused: async () => {} };
  const sender = makeSender(reached, marks, { heldSince: () => since }, { pace });
  return {
    slack,
    read,
    store: stores.now,
    sender,
    put: (...messages: readonly OutboxMessage[]) =>
      stores.now.transact(async (tx) => {
        for (const one of messages) await tx.outbox.put(one);
      }),
    /** A round of the sender after this time. Returns how many messages it sent. */
    roundIn: (ms: number) => {
      clock.set(clock.now() + ms);
      return sender.round();
    },
    restoreEmpty: async () => {
      stores.now = await temporaryStore(t, { clock });
      Object.assign(marks, stores.now.outbox, { after });
    },
    shown: () => slack.messages(channelId).map(({ text }) => text),
  };
}

test("routine updates within a second are one update, and a first post is not held", async (t) => {
  const { put, roundIn, shown } = await bench(t);
  await put(card("posted", true));
  assert.equal(await roundIn(0), 1);
  await put(card("approved", true));
  assert.equal(await roundIn(600), 0);
  await put(card("running", true));
  assert.deepEqual([await roundIn(399), await roundIn(1), shown()], [0, 1, ["running"]]);
  await put(card("checked", true));
  await roundIn(0);
  await put(card("done"));
  assert.deepEqual([await roundIn(0), shown(), await roundIn(1_000)], [1, ["done"], 0]);
});

test("routine audit lines wait five seconds, or until a line that is not routine", async (t) => {
  const { put, roundIn, shown } = await bench(t);
  await put(line("vote", true));
  assert.deepEqual([await roundIn(4_999), await roundIn(1)], [0, 1]);
  await put(line("approved", true));
  assert.equal(await roundIn(500), 0);
  await put(line("ended", false));
  assert.deepEqual([await roundIn(0), shown()], [1, ["vote", "2 events: approved"]]);
});

test("the edit of a posted audit line goes out with the card's, and waits for no other line", async (t) => {
  const { put, roundIn, shown } = await bench(t);
  const topLine = (text: string) => said(text, { key: "top", living: true, lane: "audit" });
  await put(card("pending"), topLine("created"));
  assert.deepEqual([await roundIn(0), await roundIn(500)], [1, 1]);
  await put(card("done"), topLine("created, and done"));
  assert.deepEqual([await roundIn(0), shown()], [2, ["done", "created, and done"]]);
});

test("routine audit lines that follow each other are one message, which waits half a minute at most", async (t) => {
  const { put, roundIn, shown } = await bench(t);
  for (let count = 0; count < 10; count += 1) {
    await put(line(`step ${count}`, true));
    assert.equal(await roundIn(2_999), 0);
  }
  assert.deepEqual([await roundIn(10), shown()], [1, ["10 events: step 0"]]);
});

for (const count of [100, 1_100])
  test(`a line that is not routine does not wait for the hold of ${count} routine ones`, async (t) => {
    const { put, roundIn, shown, slack } = await bench(t);
    await put(said("root"));
    await roundIn(0);
    const ts = slack.messages(channelId)[0]?.ts;
    await put(...Array.from({ length: count }, (_, index) => line(`step ${index}`, true, ts)), line("glass", false));
    await roundIn(500);
    while ((await roundIn(0)) > 0);
    assert.ok(shown().includes("glass"));
    await roundIn(5_000);
    assert.equal(
      JSON.stringify(slack.messages(channelId).map(({ blocks }) => blocks)).match(/step \d/g)?.length,
      count,
    );
  });

test("a row that waits is read once, and nothing is read without news", async (t) => {
  const { put, roundIn, read, sender } = await bench(t);
  await put(line("vote", true));
  for (let turn = 0; turn < 4; turn += 1) await roundIn(250);
  await put(said("untold"));
  assert.deepEqual([await sender.begin(false), read], [[], [1]]);
});

test("a message that was put off is tried again at its time", async (t) => {
  const { put, roundIn, shown, slack } = await bench(t);
  slack.failNext("chat.postMessage", { status: 503 });
  await put(said("again"));
  assert.deepEqual([await roundIn(0), await roundIn(100), await roundIn(900), shown()], [0, 0, 1, ["again"]]);
});

test("a row that is gone from the store does not hold up its channel", async (t) => {
  const { put, roundIn, shown, store } = await bench(t);
  await put(line("gone", false), said("next"));
  await roundIn(0);
  await store.outbox.markDropped(1, "by another replica");
  await roundIn(500);
  await roundIn(0);
  assert.deepEqual(shown(), ["next"]);
});

test("a restored database hides no new row, and what it lost is not sent", async (t) => {
  const { put, roundIn, shown, restoreEmpty } = await bench(t);
  await put(line("lost", true), line("lost too", true));
  await roundIn(0);
  await restoreEmpty();
  await put(said("new"));
  assert.deepEqual([await roundIn(0), await roundIn(5_000), shown()], [1, 0, ["new"]]);
});

test("a card with an interval gets no routine update sooner, but its end at once", async (t) => {
  const { put, roundIn, shown } = await bench(t);
  const large = (text: string, routine: boolean) => ({ ...card(text, routine), intervalMs: 3_000 });
  await put(large("posted", false));
  await roundIn(0);

  await put(large("10 written", true));
  assert.deepEqual([await roundIn(2_999), await roundIn(1), shown()], [0, 1, ["10 written"]]);
  await put(large("done", false));
  assert.deepEqual([await roundIn(0), shown()], [1, ["done"]]);
});

test("a running card that is too long adds no file to its thread, and its end adds a present one", async (t) => {
  const { put, roundIn, slack } = await bench(t);
  const files = () => slack.messages(channelId).flatMap(({ files }) => files);
  const show = async (parts: readonly Piece[], more: Partial<OutboxMessage> = {}) => {
    await put({ ...card("long"), message: message("long", parts), ...more });
    assert.equal(await roundIn(0), 1);
  };
  const lines = (state: string) => Array.from({ length: 1_000 }, (_, index) => `Object ${index} of many ${state}.`);
  const statements = (state: string) => lines(state).map((line): Piece => ({ kind: "text", icon: "ok", text: [line] }));

  for (const parts of [statements("runs"), [{ kind: "code", text: lines("waits").join("\n") } as const]]) {
    await show(parts, { isRunning: true });
    assert.match(JSON.stringify(slack.messages(channelId)), /The rest is left out while this runs\./);
  }
  assert.deepEqual(files(), []);

  await show(statements("is done"));
  assert.deepEqual(
    files().map((file) => String(slack.file(file)?.content).trim()),
    [lines("is done").join("\n")],
  );
});
