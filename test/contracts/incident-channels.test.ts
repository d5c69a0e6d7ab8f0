// Tests the incident channel port on the local Slack: repeated calls, lost responses, rate limits, missing scopes.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { manualSlackClock } from "../../demo/slack/clock.ts";
import type { LocalSlackOptions } from "../../demo/slack/local-slack.ts";
import { defaultUsers } from "../../demo/slack/seed.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { type IncidentChannels, TryLater } from "../../src/core/ports/incident-channels.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { slackIncidentChannels } from "../../src/integrations/slack/channels/open.ts";
import { openSlackSession } from "../../src/integrations/slack/connect.ts";
import { makeDirectory } from "../../src/integrations/slack/directory.ts";
import { botScopes } from "../../src/integrations/slack/scopes.ts";
import { ANA, BEN, recordingLog, settingsFor } from "../support/slack-harness.ts";

const since = Date.UTC(2026, 0, 5);
const wanted = (name: string) => ({ name, isPrivate: false, since });
const graph = { title: "Graph", url: "https://grafana.example/d/1?a=1&b=2" };
const secret = ["xoxb", "1234567890", "1234567890123", "abcdefghijklmnopqrstuvwx"].join("-");

/** A workspace with the bot's channel #inc-1, in which Ana said something. */
async function workspace(t: TestContext, options: Partial<LocalSlackOptions> = {}) {
  const time = manualSlackClock(since);
  const slack = await startLocalSlack({ port: 0, limits: "off", clock: time, ...options });
  t.after(slack.stop);
  slack.setApp({ scopes: botScopes(), events: [] });
  const clock = { now: time.now, wait: async () => assert.fail("no call may sleep") };
  const reached = await openSlackSession(settingsFor(slack, "socket"), { clock, log: recordingLog() });
  const incidentChannels = slackIncidentChannels(reached);
  await incidentChannels.create(wanted("inc-1"));
  const channel = () => slack.channel("#inc-1") ?? assert.fail("no channel");
  const { id } = channel();
  await slack.as(ANA).join(id);
  const { ts = "" } = await slack.as(ANA).say(id, "errors > 5% & rising");
  const calls = (method: string) => slack.calls().filter((call) => call.method === method);
  return { slack, time, reached, incidentChannels, channel, id, ts, calls };
}
type World = Awaited<ReturnType<typeof workspace>>;

interface Case {
  readonly method: string;
  readonly scope: string;
  readonly call: (incidentChannels: IncidentChannels, world: World) => Promise<unknown>;
  readonly check: (world: World, answer: unknown) => void;
}

const cases: readonly Case[] = [
  ...[false, true].map(
    (isPrivate): Case => ({
      method: "conversations.create",
      scope: isPrivate ? "groups:write" : "channels:manage",
      call: (incidentChannels) => incidentChannels.create({ ...wanted("inc-2"), isPrivate }),
      check: ({ slack }, answer) => {
        assert.deepEqual(answer, { channelId: slack.channel("#inc-2")?.id });
        assert.equal(slack.channel("#inc-2")?.kind, isPrivate ? "private" : "public");
      },
    }),
  ),
  {
    method: "conversations.setTopic",
    scope: "channels:manage",
    call: (incidentChannels, { id }) => incidentChannels.setTopic(id, "a & b"),
    check: ({ calls }) =>
      assert.deepEqual(
        calls("conversations.setTopic").flatMap(({ reply }) => reply.topic ?? []),
        ["a &amp; b"],
      ),
  },
  {
    method: "conversations.invite",
    scope: "channels:manage",
    call: (incidentChannels, { id }) => incidentChannels.invite(id, ["U0GONE001", ANA, BEN, "U0SOLO001"]),
    check: ({ channel }, answer) =>
      assert.deepEqual(
        [answer, channel().members.slice(1)],
        [
          ["U0GONE001", "U0SOLO001"],
          [ANA, BEN],
        ],
      ),
  },
  {
    method: "pins.add",
    scope: "pins:write",
    call: (incidentChannels, { id, ts }) => incidentChannels.pin(id, ts),
    check: ({ channel }) => assert.equal(channel().pins.length, 1),
  },
  ...Object.entries({ "bookmarks.add": "bookmarks:write", "bookmarks.list": "bookmarks:read" }).map(
    ([method, scope]): Case => ({
      method,
      scope,
      call: (incidentChannels, { id }) => incidentChannels.bookmark(id, [graph, graph]),
      check: ({ channel }) =>
        assert.deepEqual(
          channel().bookmarks.map(({ link }) => link),
          [graph.url],
        ),
    }),
  ),
  {
    method: "conversations.archive",
    scope: "channels:manage",
    call: (incidentChannels, { id }) => incidentChannels.archive(id),
    check: ({ channel }) => assert.equal(channel().archived, true),
  },
  {
    method: "conversations.members",
    scope: "channels:read",
    call: (incidentChannels, { id }) => incidentChannels.members(id),
    check: (_, answer) => assert.deepEqual(answer, [ANA]),
  },
  {
    method: "conversations.history",
    scope: "channels:history",
    call: (incidentChannels, { id, ts }) => incidentChannels.message(id, ts),
    check: ({ id, ts }, answer) =>
      assert.deepEqual(answer, { channelId: id, ts, userId: ANA, text: "errors > 5% & rising" }),
  },
  {
    method: "conversations.canvases.create",
    scope: "canvases:write",
    call: (incidentChannels, { id }) => incidentChannels.writeCanvas(id, "# Report\n\ntext"),
    check: ({ channel }) => assert.equal(channel().canvas?.markdown, "# Report\n\ntext"),
  },
  {
    method: "canvases.getContent",
    scope: "canvases:read",
    call: (incidentChannels, { id }) =>
      incidentChannels.writeCanvas(id, "text").then(() => incidentChannels.readCanvas(id)),
    check: (_, answer) => assert.equal(answer, "text"),
  },
];

for (const { method, scope, call, check } of cases) {
  test(`${method} names a missing ${scope}, waits out a 429, and has one effect after a lost answer`, async (t) => {
    const world = await workspace(t);
    const { slack, incidentChannels, time, calls } = world;
    slack.setApp({ scopes: botScopes().filter((one) => one !== scope) });
    const refusal = await call(incidentChannels, world);
    assert.ok(isRefusal(refusal));
    assert.equal(refusal.code, "missing-scope");
    assert.ok(refusal.message.endsWith(`lacks the scope ${scope}.`), refusal.message);
    assert.match(refusal.hint, /manifest\.json.*reinstall/);
    slack.setApp({ scopes: botScopes() });

    slack.failNext(method, { retryAfter: 30 });
    await assert.rejects(call(incidentChannels, world), { name: "TryLater", afterMs: 30_000 });
    const asked = calls(method).length;
    await time.advance(29_000);
    await assert.rejects(call(incidentChannels, world), { name: "TryLater", afterMs: 1_000 });
    assert.equal(calls(method).length, asked);
    await time.advance(1_000);

    slack.failNext(method, { dropReplyAfterEffect: true });
    await assert.rejects(call(incidentChannels, world), TryLater);
    for (const sameOrRestarted of [incidentChannels, slackIncidentChannels(world.reached)]) {
      const answer = await call(sameOrRestarted, world);
      assert.equal(isRefusal(answer), false);
      check(world, answer);
    }
  });
}

test("Guarantee (incidents): An incident never takes over a channel that a person created or an old channel, and a private incident never takes a public one", async (t) => {
  const { incidentChannels, slack, id } = await workspace(t);
  assert.deepEqual(await incidentChannels.create({ ...wanted("inc-1"), since: since + 120_000 }), { channelId: id });
  assert.equal(await incidentChannels.create({ ...wanted("inc-1"), since: since + 600_000 }), "taken");
  assert.equal(await incidentChannels.create({ ...wanted("inc-1"), isPrivate: true }), "taken");
  slack.setChannel(id, { archived: true });
  assert.equal(await incidentChannels.create(wanted("inc-1")), "taken");
  slack.setChannel(id, { archived: false, creator: ANA });
  assert.equal(await incidentChannels.create(wanted("inc-1")), "taken");
});

test("the directory knows which channels the bot created", async (t) => {
  const { reached, id } = await workspace(t);
  const directory = makeDirectory({
    ...reached,
    api: reached.clients.lookup,
    groups: () => [],
    groupMaxAgeMs: () => 0,
    restricting: () => new Set(),
  });
  assert.deepEqual(await directory.channel(id), { name: "inc-1", isDirect: false, isOurs: true });
  assert.deepEqual(await directory.channel("C0PAYMENT"), { name: "payments", isDirect: false, isPrivate: true });
});

test("forty channels queue behind one 429", async (t) => {
  const { incidentChannels, slack, time, calls } = await workspace(t, { limits: "on" });
  const left = () => Array.from({ length: 40 }, (_, n) => `inc-${n}`).filter((name) => !slack.channel(`#${name}`));
  for (const name of left())
    await incidentChannels.create(wanted(name)).catch((error) => assert.ok(error instanceof TryLater));
  assert.equal(left().length, 20);
  await time.advance(61_000);
  for (const name of left()) await incidentChannels.create(wanted(name));
  assert.deepEqual(left(), []);
  assert.equal(calls("conversations.create").filter(({ status }) => status === 429).length, 1);
});

test("a thousand people are invited 100 a call, and listed from all pages", async (t) => {
  const ids = Array.from({ length: 1_001 }, (_, n) => `U1MANY${n}`);
  const model = defaultUsers.find(({ id }) => id === ANA) ?? assert.fail();
  const { incidentChannels, id, calls } = await workspace(t, {
    users: [...defaultUsers, ...ids.map((id) => ({ ...model, id, onPage: false }))],
  });
  assert.deepEqual(await incidentChannels.invite(id, ids), []);
  assert.equal(calls("conversations.invite").length, 11);
  assert.deepEqual(await incidentChannels.members(id), [ANA, ...ids]);
});

test("Guarantee (incidents): An incident channel's topic, bookmarks and canvas contain no secrets, and the topic mentions nobody", async (t) => {
  const { incidentChannels, id, channel } = await workspace(t);
  await incidentChannels.setTopic(id, `<!channel> @here ${secret} ${"&".repeat(300)}`);
  await incidentChannels.bookmark(id, [
    { ...graph, title: secret },
    { title: "x", url: `${graph.url}&t=${secret}` },
    { title: "y", url: "no address" },
  ]);
  await incidentChannels.writeCanvas(id, `Token ${secret}`);
  assert.match(channel().topic, /^&lt;!channel&gt; @ here .*&amp;…$/);
  assert.equal(channel().bookmarks.length, 1);
  assert.match(channel().canvas?.markdown ?? "", /^Token /);
  assert.equal(JSON.stringify(channel()).includes(secret), false);
});

test("a reply is found, and a deleted message is null, with replies or without", async (t) => {
  const { incidentChannels, slack, id, ts } = await workspace(t);
  const { ts: reply = "" } = await slack.as(ANA).say(id, "found it", { threadTs: ts });
  assert.deepEqual(await incidentChannels.message(id, reply), {
    channelId: id,
    ts: reply,
    userId: ANA,
    text: "found it",
  });
  for (const gone of [ts, reply]) {
    await slack.as(ANA).remove(id, gone);
    assert.equal(await incidentChannels.message(id, gone), null);
  }
});

test("the canvas is read with people's edits, and replaced whole", async (t) => {
  const { incidentChannels, slack, id } = await workspace(t);
  assert.equal(await incidentChannels.readCanvas(id), null);
  await incidentChannels.writeCanvas(id, "draft");
  await slack.as(ANA).editCanvas(id, "edited");
  assert.equal(await incidentChannels.readCanvas(id), "edited");
  await incidentChannels.writeCanvas(id, "final");
  assert.equal(await incidentChannels.readCanvas(id), "final");
});

test("among a channel's tabs only the bot's canvas of that channel is replaced", async (t) => {
  const { reached, slack, id } = await workspace(t);
  const files = new Map([
    ["F1", { user: ANA, linked_channel_id: id }],
    ["F2", { user: slack.botUser, linked_channel_id: "C0OTHER" }],
    ["F3", { user: slack.botUser, linked_channel_id: id }],
  ]);
  const tabs = [...files.keys()].map((file_id) => ({ type: "canvas", data: { file_id } }));
  const edited: unknown[] = [];
  const call: typeof reached.clients.outbox.call = async (method, args) => {
    if (method === "canvases.edit") edited.push(args.canvas_id);
    return { channel: { properties: { tabs } }, file: files.get(String(args.file)) ?? null };
  };
  await slackIncidentChannels({ ...reached, clients: { ...reached.clients, outbox: { call } } }).writeCanvas(
    id,
    "report",
  );
  assert.deepEqual(edited, ["F3"]);
});

test("a final no names its reason, and a rejected token is not final", async (t) => {
  const { incidentChannels, slack, id, ts } = await workspace(t);
  const why = (answer: unknown) => (isRefusal(answer) && answer.code === "slack-rejects" ? answer.message : "");
  slack.setApp({ canvases: false });
  assert.match(why(await incidentChannels.writeCanvas(id, "x")), /plan or settings allow no canvas/);
  slack.failNext("conversations.create", { error: "restricted_action" });
  assert.match(why(await incidentChannels.create(wanted("inc-2"))), /a workspace setting forbids it/);
  assert.equal(await incidentChannels.state(id), "open");
  await incidentChannels.archive(id);
  assert.equal(await incidentChannels.state(id), "archived");
  assert.equal(await incidentChannels.state("C0NOWHERE"), "gone");
  assert.match(why(await incidentChannels.pin(id, ts)), /the channel is archived/);
  slack.setChannel(id, { kind: "private", members: [ANA] });
  assert.match(why(await incidentChannels.members(id)), /it is not in the channel/);
  slack.setApp({ installed: false });
  await assert.rejects(incidentChannels.members(id), TryLater);
});
