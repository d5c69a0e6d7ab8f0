// Tests that the watches and the incident of a0ea4e8 go on: each edits the message that the release posted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoCaller } from "../../demo/caller.ts";
import type { Message } from "../../demo/slack/records.ts";
import { approve, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { alertOn, fireAt, lineOf, until, waitForEphemeral, waitForPost } from "../support/incidents.ts";
import { ana, ben, chloe, finn } from "../support/test-env.ts";
import type { SavedDemo } from "./saved-demo.ts";
import type { Story } from "./story.ts";
import { skippingWaits } from "./story-steps.ts";

const stoppedAtSeconds = Date.parse("2026-12-28T17:57:06Z") / 1_000;

/** The messages that were open: the channel, and what finds each whether it is open or over. */
export const open = {
  crash: ["#shop", /^(Over after [^:]*: )?shop\/checkout/],
  errors: ["#shop", /HighErrorRate/],
  disk: ["#shop", /DiskFilling/],
  load: ["#general", /data\/nightly-load/],
  rollup: ["#general", /data\/orders-rollup/],
} as const;

/** As it stands now. Fails if the cause has got a second message. */
export function savedMessage({ slack }: SavedDemo, [channel, about]: readonly [string, RegExp]): Message {
  const found = slack.messages(channel).filter(({ text, threadTs }) => !threadTs && about.test(text));
  const [message = assert.fail(`${channel} has nothing about ${about}`), ...more] = found;
  assert.deepEqual(more.map(lineOf), []);
  assert.ok(Number(message.ts) < stoppedAtSeconds, `posted anew: ${message.text}`);
  return message;
}

export async function watchesIn(demo: SavedDemo, channel: string, user = ana): Promise<string> {
  const ask = () => demo.slack.as(user).command(channel, "/ops", "watches");
  return lineOf(await waitForEphemeral(demo, user, /watch/, ask));
}

export const showsWatches: Story = (opened) => {
  test("it shows the five watches, and not the one that has ended", async () => {
    for (const [channel, user, says] of [
      ["#shop", ana, /1 watch.*production:shop : problems, releases, jobs, alerts, outside changes\. By U0ANA0001/],
      ["#payments", ana, /1 watch.*production:marketing : problems, releases\. By U0BEN0001.*2027-01-17 17:52 UTC/],
      ["#general", ana, /2 watches.*production:data : jobs\. By the configuration/],
      ["#general", ana, /production:portal : outside changes\. By its annotation/],
      ["#general", finn, /deployment\/checkout : tells you when it is healthy.*2026-12-29 17:52 UTC/],
    ] as const)
      assert.match(await watchesIn(opened(), channel, user), says);
  });
};

export const keepsWatching: Story = (opened) => {
  const says = (about: readonly [string, RegExp]): string => lineOf(savedMessage(opened(), about));

  test("what still holds keeps its one message, and the muted one stays muted", () => {
    assert.match(says(open.crash), /^shop\/checkout is failing.*Incident inc-1/);
    assert.match(says(open.errors), /^Alert HighErrorRate.*Incident inc-1/);
    assert.match(says(open.disk), /Muted by <@U0ANA0001> until.*2026-12-29 17:54 UTC/);
    assert.match(says(open.rollup), /^Spark application data\/orders-rollup failed/);
    assert.match(says(["#general", /^Outside change.*login/]), /spec\.replicas 2 → 3/);
  });

  test("the message about nightly-load ends, since the runbook's load has succeeded", async () => {
    await skippingWaits(opened(), waitForPost(opened(), "#general", /^Over after.*nightly-load/));
    assert.match(says(open.load), /^Over after/);
  });

  test("the annotation's watch tells of the next outside change", async () => {
    const demo = opened();
    const login = { kind: "Deployment", namespace: "portal", name: "login" };
    demo.cluster.objects.edit(login, { spec: { replicas: 5 } });
    await skippingWaits(demo, waitForPost(demo, "#general", /^Outside change.*login.*spec\.replicas \d → 5/));
  });

  test("the alert that is sent again belongs to its incident, and opens no other", async () => {
    const demo = opened();
    const alert = alertOn("checkout", {}, { fingerprint: "c9611279cc9e761c", startsAt: "2026-12-28T17:46:30Z" });
    assert.equal(await fireAt(`http://127.0.0.1:${demo.port()}/alertmanager`, [alert], demoCaller.token), 200);
    assert.doesNotMatch(await sendCommand(demo, ana, "incidents"), /inc-2/);
    assert.match(await sendCommand(demo, ana, "incident show inc-1"), /1 of 1 firing/);
  });

  test("a rollback ends the crash and the alert in their messages, and Finn is told", async () => {
    const demo = opened();
    const card = await requestChange(demo, ana, "rollback shop/checkout because release 42 lacks a setting");
    for (const voter of [ben, chloe]) await approve(demo, voter, card);
    await waitForCardText(demo, card, /is done and verified/);
    const toFinn = () => demo.slack.directMessages(finn).filter(({ text }) => /checkout.* is healthy/.test(text));
    const ends = [/^Over after \w+: shop\/checkout/, /^Over after \w+: Alert HighErrorRate/];
    const over = ends.map((one) => waitForPost(demo, "#shop", one));
    await skippingWaits(demo, Promise.all([...over, until(demo, () => toFinn().length > 0)]));
    for (const one of [open.crash, open.errors]) assert.match(says(one), /^Over after/);
    assert.equal(toFinn().length, 1);
    assert.doesNotMatch(await watchesIn(demo, "#general", finn), /when it is healthy/);
  });

  test("the incident learns from Alertmanager's list that its alert has ended, and is resolved", async () => {
    const demo = opened();
    await skippingWaits(demo, waitForPost(demo, "#inc-1-checkout", /^inc-1: .*Alerts: 0 of 1/));
    await sendCommand(demo, ana, "incident resolve inc-1 rolled back");
    assert.match(await sendCommand(demo, ana, "incident timeline inc-1"), /began with release 42.*resolved it/s);
  });
};
