// Tests commands, shortcuts and events in an incident channel, from the local Slack to the surface and back.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { message } from "../../../src/core/messages/message.ts";
import type { ChatEvent } from "../../../src/core/ports/incident-channels.ts";
import type { Reply, Surface } from "../../../src/core/ports/surface.ts";
import { ANA, BEN, drawing, fakeSurface, startSlackHarness } from "../../support/slack-harness.ts";

const room = "C0PAYMENT";
const picture = {
  title: "Errors",
  unit: "bytes",
  fromMs: 0,
  untilMs: 1,
  zone: "UTC",
  series: [],
  moments: [],
  bounds: [],
} as const;
const card = message("card", [
  { kind: "buttons", buttons: [{ action: "run-command", label: "Go", style: "primary", value: "incident" }] },
]);
const plot: Reply = {
  kind: "message",
  audience: "channel",
  message: { ...card, attachments: [{ name: "errors.png", title: "Errors", text: "rising", picture }] },
};
const title = {
  name: "title",
  label: "Title",
  hint: "",
  kind: "text",
  optional: false,
  choices: [],
  initial: "x".repeat(81),
} as const;
const form: Reply = {
  kind: "form",
  form: { verb: "incident", title: "Declare", intro: "", text: "", fields: [title] },
};
const buttonIn = (holder: unknown): string => /"action_id":"([^"]+)"/.exec(JSON.stringify(holder))?.[1] ?? "";

async function bench(t: TestContext, answers: Partial<Surface> = {}) {
  const heard: ChatEvent[] = [];
  const surface = fakeSurface({
    ...answers,
    incidentChannels: {
      isIncidentChannel: async (id) => id === room,
      onEvent: async (event) => void heard.push(event),
    },
  });
  const { slack, stop, connection } = await startSlackHarness("socket", surface);
  t.after(stop);
  const { commands } = surface.asked;
  const command = (index: number) => slack.waitUntil(() => commands[index], "a command");
  return { slack, connection, heard, commands, command, ana: slack.as(ANA) };
}

test("outside of threads !word is a command only in an incident's channel", async (t) => {
  const { slack, connection, ana, command, commands } = await bench(t);
  await ana.say("#general", "!status");
  for (const text of ["!!!", "! wow", "!", "hello !status"]) await ana.say(room, text);
  const { ts } = await ana.say(room, "!status shop");
  assert.partialDeepStrictEqual(await command(0), {
    text: "status shop",
    origin: { surface: "thread", threadTs: null },
    message: { channelId: room, ts, userId: ANA, text: "!status shop" },
  });
  await connection.stop();
  assert.equal(commands.length, 1);
  assert.deepEqual(
    slack.ephemerals(ANA).map(({ channel }) => channel),
    [room],
  );
});

test("public answers to a message, a slash command and a button are in the channel with their plots", async (t) => {
  const answer = async () => plot;
  t.mock.property(drawing, "works", true);
  const { slack, ana } = await bench(t, { ready: answer, command: answer, press: answer });
  const posts = () => slack.messages(room).filter(({ user }) => user === slack.botUser);
  const posted = (index: number) => slack.waitUntil(() => posts()[index], "a post");
  await ana.say(room, "!plot");
  await posted(1);
  await ana.command(room, "/ops", "plot");
  await posted(3);
  const first = await posted(0);
  await ana.say(room, "a reply", { threadTs: first.ts });
  await ana.click(first, buttonIn(first));
  await posted(5);
  assert.deepEqual(
    posts().map(({ threadTs, files }) => threadTs ?? files.length),
    [0, 1, 0, 1, 0, 1],
  );
});

test("joins, leaves, marks, edits and deletions are heard, and an edited command is still a command", async (t) => {
  const { slack, ana, heard, command } = await bench(t);
  await slack.as(BEN).leave(room);
  await ana.invite(room, BEN);
  const { ts = "" } = await ana.say(room, "status");
  await ana.react(room, ts, "pushpin");
  await ana.edit(room, ts, "!status");
  await ana.remove(room, ts);
  await slack.waitUntil(() => heard[4], "five events");
  assert.partialDeepStrictEqual(Object.fromEntries(heard.map((event) => [event.kind, event])), {
    left: { userId: BEN },
    joined: { userId: BEN },
    marked: { userId: ANA, ts },
    edited: { ts, text: "!status" },
    deleted: { ts },
  });
  assert.equal((await command(0)).text, "status");
});

test("the shortcuts work on Alertmanager's notification, in a channel without the bot", async (t) => {
  const { slack, ana, command } = await bench(t, { command: async () => form });
  slack.setChannel("#general", { members: [ANA] });
  const alert = slack.webhook("#general", {
    attachments: [{ title: "[FIRING:1] Errors", text: "rate &gt; 5%", fallback: "x" }],
  });
  await ana.messageShortcut("declare_incident", alert);
  const about = { channelId: alert.channel, ts: alert.ts, userId: null, text: "[FIRING:1] Errors\nrate > 5%" };
  assert.partialDeepStrictEqual(await command(0), { text: "incident", message: about });
  assert.match(JSON.stringify(await slack.waitForModal(ANA)), /"multiline":true/);
  await ana.closeModal();
  await ana.messageShortcut("mark_message", alert);
  assert.partialDeepStrictEqual(await command(1), { text: `incident mark ${alert.ts}`, message: about });
});

test("a form opened on the Home tab is submitted from the person's direct messages", async (t) => {
  const { slack, ana, command } = await bench(t, { home: async () => card, press: async () => form });
  await ana.openHome();
  await ana.click("home", buttonIn(await slack.waitForHome(ANA)));
  await slack.waitForModal(ANA);
  await ana.submit({ title: "Checkout is down" });
  const { text, origin } = await command(0);
  assert.equal(text, 'incident --title "Checkout is down"');
  assert.equal(slack.channel(origin.channelId)?.kind, "im");
});
