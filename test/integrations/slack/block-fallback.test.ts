// Tests each way of sending on a local Slack that refuses the newer blocks: all content arrives, once.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { WebAPIPlatformError } from "@slack/web-api";
import { pressablesOf } from "../../../demo/slack/block-ids.ts";
import { objsOf } from "../../../demo/slack/read.ts";
import type { Obj } from "../../../demo/slack/records.ts";
import type { Clock } from "../../../src/core/ports/clock.ts";
import type { Reply, Surface } from "../../../src/core/ports/surface.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import { withBlockFallback } from "../../../src/integrations/slack/block-fallback.ts";
import { BlockSupport } from "../../../src/integrations/slack/block-support.ts";
import { openSlackSession } from "../../../src/integrations/slack/connect.ts";
import { toFailure } from "../../../src/integrations/slack/failure.ts";
import { makeSender } from "../../../src/integrations/slack/outbox/sender.ts";
import { fit, messageBudget } from "../../../src/integrations/slack/render/fit.ts";
import { until } from "../../cluster/until.ts";
import { openText } from "../../support/chat.ts";
import { memoryOutbox } from "../../support/memory-outbox.ts";
import { facts, newerTypes, withNewerPieces } from "../../support/newer-pieces.ts";
import { ANA, fakeSurface, realClock, settingsFor, startSlackHarness } from "../../support/slack-harness.ts";
import { slackViolationsOf } from "../../support/test-env.ts";

const reply = (audience: "asker" | "channel") => async (): Promise<Reply> => ({
  kind: "message",
  audience,
  message: withNewerPieces,
});

async function start(t: TestContext, answers: Partial<Surface> = {}, refusedBlocks = newerTypes) {
  // It stands still, so that a busy machine makes no refusal a late one.
  let now = Date.now();
  const clock: Clock = { now: () => now, wait: realClock.wait };
  const surface = fakeSurface(answers);
  const { slack, reached, log, stop } = await startSlackHarness("http", surface, {}, clock);
  t.after(stop);
  slack.setApp({ refusedBlocks });
  const store = memoryOutbox();
  const since = now;
  const sender = makeSender(reached, store, { heldSince: () => since });
  const calls = (method: string) => slack.calls().filter((call) => call.method === method);
  return {
    slack,
    reached,
    log,
    asked: surface.asked,
    ana: slack.as(ANA),
    calls,
    outcomes: (method: string) => calls(method).map((call) => call.reply.error ?? "ok"),
    pass: (ms: number) => {
      now += ms;
    },
    /** Puts the message into the outbox, and sends until none waits. */
    async send(
      key: string,
      { living = true, ...to }: { readonly living?: boolean; readonly ephemeralTo?: string } = {},
    ) {
      const place = { channelId: "C0APPROVE", thread: null, ...to };
      store.put({ key, living, to: place, message: withNewerPieces, request: null, lane: "card" }, now);
      await until({ what: "an empty outbox", withinMs: 20_000 }, async () => {
        now += 2_000;
        await sender.round();
        return (await store.backlog()).count === 0 || undefined;
      });
    },
    /** Does something as Ana, and returns the next answer that only she sees. */
    async answerTo(act: () => Promise<unknown>) {
      const seen = slack.ephemerals(ANA).length;
      await act();
      return slack.waitUntil(() => slack.ephemerals(ANA)[seen], "an answer", 20_000);
    },
  };
}

const newerIn = (blocks: readonly Obj[]) =>
  blocks.map(({ type }) => String(type)).filter((t) => newerTypes.includes(t));

function assertOlderAndWhole(shown: { readonly blocks?: unknown } | undefined): void {
  const blocks = objsOf(shown?.blocks);
  assert.deepEqual(newerIn(blocks), []);
  for (const fact of facts) assert.ok(openText({ blocks }).includes(fact), fact);
}

test("Guarantee (slack): A message whose newer blocks Slack refuses arrives once and whole, in older blocks", async (t) => {
  const { slack, send, outcomes } = await start(t);
  for (const key of ["first", "second", "first", "second"]) await send(key);
  await send("only for Ana", { living: false, ephemeralTo: ANA });
  assert.deepEqual(outcomes("chat.postMessage"), ["invalid_blocks", "ok", "ok"]);
  assert.deepEqual(outcomes("chat.update"), ["invalid_blocks", "ok", "ok"]);
  assert.deepEqual(outcomes("chat.postEphemeral"), ["invalid_blocks", "ok"]);
  const posted = slack.messages("C0APPROVE").filter(({ ephemeralTo }) => ephemeralTo === undefined);
  assert.deepEqual([posted.length, slack.ephemerals(ANA).length], [2, 1]);
  for (const shown of [...posted, ...slack.ephemerals(ANA)]) assertOlderAndWhole(shown);
});

test("a refusal is remembered for an hour", async (t) => {
  const { slack, send, pass } = await start(t);
  await send("first");
  slack.setApp({ refusedBlocks: [] });
  await send("second");
  pass(hourMs);
  await send("third");
  assert.deepEqual(
    slack.messages("C0APPROVE").map(({ blocks }) => newerIn(blocks)),
    [[], [], newerTypes],
  );
});

test("after a fault inside Slack the retry has older blocks, and a lost reply of a fallback doubles nothing", async (t) => {
  const { slack, send } = await start(t, {}, []);
  slack.failNext("chat.postMessage", { error: "internal_error" }, 1);
  slack.failNext("chat.postMessage", { dropReplyAfterEffect: true }, 1);
  await send("first", { living: false });
  assert.equal(slack.messages("C0APPROVE").length, 1);
  assertOlderAndWhole(slack.messages("C0APPROVE")[0]);
});

test("a refusal that the older blocks get too is passed on, and not remembered", async (t) => {
  const { slack, reached } = await start(t, {}, []);
  const post = () =>
    reached.clients.outbox.call("chat.postMessage", { channel: "C0APPROVE", ...fit(withNewerPieces, messageBudget) });
  slack.failNext("chat.postMessage", { error: "invalid_blocks" }, 2);
  await assert.rejects(post(), /invalid_blocks/);
  await post();
  assert.deepEqual(newerIn(slack.messages("C0APPROVE")[0]?.blocks ?? []), newerTypes);
});

test("a refusal that comes late is left to the caller's retry, since another replica may take over", async (t) => {
  const { reached, pass } = await start(t);
  const { clock, log } = reached;
  const refusal = new WebAPIPlatformError({ ok: false, error: "invalid_blocks" });
  let calls = 0;
  const slow = async () => {
    calls += 1;
    pass(5_000);
    throw refusal;
  };
  const support = new BlockSupport(clock, "auto");
  const { blocks } = fit(withNewerPieces, messageBudget);
  const sent = withBlockFallback({ call: slow }, { support, clock, log }).call("chat.postMessage", { blocks });
  assert.deepEqual([(await sent.then(() => null, toFailure))?.kind, calls], ["unknown", 1]);
  assert.ok(support.avoids("chat.postMessage", blocks));
});

test("answers to a mention fall back, for the asker and for everybody", async (t) => {
  const { slack, ana, answerTo } = await start(t, {
    command: ({ text }) => reply(text === "share" ? "channel" : "asker")(),
  });
  assertOlderAndWhole(await answerTo(() => ana.say("#payments", `<@${slack.botUser}> status`)));
  await ana.say("#payments", `<@${slack.botUser}> share`);
  const shared = () => slack.messages("#payments").find((one) => one.user === slack.botUser && !one.ephemeralTo);
  assertOlderAndWhole(await slack.waitUntil(shared, "the shared answer", 20_000));
  assert.equal(slack.ephemerals(ANA).length, 1);
});

for (const refused of [newerTypes, ["plan"], []])
  test(`an acknowledgement has only blocks that a response_url has taken; refused: ${refused.join() || "none"}`, async (t) => {
    const { slack, ana, answerTo, calls, outcomes } = await start(t, { ready: reply("asker") }, refused);
    let asked = 0;
    await until({ what: "an answer in the acknowledgement", withinMs: 20_000 }, async () => {
      const before = calls("response_url").length;
      const answer = await answerTo(() => ana.command("#payments", "/ops", "status"));
      asked += 1;
      if (refused.length > 0) assertOlderAndWhole(answer);
      else assert.deepEqual(newerIn(answer.blocks), newerTypes);
      return calls("response_url").length === before || undefined;
    });
    assert.equal(outcomes("response_url")[0], refused.length > 0 ? "invalid_blocks" : "ok");
    assert.ok(!outcomes("response_url").slice(1).includes("invalid_blocks"));
    assert.deepEqual([slack.ephemerals(ANA).length, slackViolationsOf(slack)], [asked, []]);
  });

test("what Slack has taken is tried again after an hour, or as soon as any way refuses it", () => {
  let now = 0;
  const support = new BlockSupport({ now: () => now }, "auto");
  const { blocks } = fit(withNewerPieces, messageBudget);
  support.takenByUrl(blocks);
  assert.equal(support.forAck(blocks), blocks);
  now += hourMs;
  assert.equal(support.forAck(blocks), null);
  support.takenByUrl(blocks);
  support.refused("chat.update", blocks);
  assert.equal(support.forAck(blocks), null);
});

test("Home falls back, and a modal never has the newer blocks, whether it is opened or answers a submission", async (t) => {
  const answers = { home: async () => withNewerPieces, press: reply("asker"), command: reply("asker") };
  const { slack, ana, calls, outcomes, asked } = await start(t, answers);
  await ana.openHome();
  const home = await slack.waitUntil(() => slack.homeOf(ANA), "Home", 20_000);
  assertOlderAndWhole(home.view);
  assert.deepEqual(outcomes("views.publish"), ["invalid_arguments", "ok"]);
  const entry = pressablesOf(objsOf(home.view.blocks)).find(({ label }) => label === "Cancel it");
  await ana.click("home", entry?.id ?? "");
  assertOlderAndWhole((await slack.waitForModal(ANA)).view);
  assert.deepEqual([asked.presses[0]?.action, asked.presses[0]?.value], ["cancel-request", "r-0000001:1"]);
  await ana.closeModal();
  await ana.shortcut("new_request");
  await slack.waitForModal(ANA);
  await ana.submit({ command: "status", where: "C0APPROVE" });
  const answer = () => slack.modalsOf(ANA).find(({ view }) => JSON.stringify(view).includes("Evidence"));
  assertOlderAndWhole((await slack.waitUntil(answer, "the answer in the form", 20_000)).view);
  assert.ok([...calls("views.open"), ...calls("views.update")].every((call) => call.reply.ok === true));
});

test("with basic blocks set, the newer ones are never tried", async (t) => {
  const { slack, log, outcomes } = await start(t, {}, []);
  const settings = { ...settingsFor(slack, "http"), blocks: "basic" } as const;
  const { clients, blockSupport } = await openSlackSession(settings, { clock: realClock, log });
  const { text, blocks } = fit(withNewerPieces, messageBudget);
  await clients.outbox.call("chat.postMessage", { channel: "C0APPROVE", text, blocks });
  assertOlderAndWhole(slack.messages("C0APPROVE")[0]);
  assert.deepEqual(outcomes("chat.postMessage"), ["ok"]);
  assert.ok(blockSupport.avoids("response_url", blocks));
});
