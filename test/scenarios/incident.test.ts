// Tests a whole incident, from its declaration to the archived channel and its reopening.
import assert from "node:assert/strict";
import { test } from "node:test";
import { declareIncident, startIncidentTestEnv, waitForPost, pressLabel, until, waitForEphemeral } from "../support/incidents.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { approve, cardOf, waitForCardText, requestIn, sendCommand, sendCommandUntilSettled, messageText } from "../support/chat.ts";
import { ana, ben, slackViolationsOf, chloe, dev, finn } from "../support/test-env.ts";

test("checkout fails: Ana declares it, Ben leads, two approve the rollback, and the timeline has it all", async (t) => {
  const town = await startIncidentTestEnv(t);
  const { slack, clock } = town;
  const { id, room, summary } = await declareIncident(town, "checkout is failing");
  const timeline = (lacks: RegExp) =>
    sendCommandUntilSettled(town, ana, `incident timeline ${id}`, new RegExp(`^(?![\\s\\S]*${lacks.source})`));

  await t.test("the channel is ready without another word", async () => {
    assert.equal(room, "#inc-1-checkout");
    await until(town, () => slack.channel(room).pins.length === 1 && slack.channel(room).members.includes(ben));
    await until(town, () => slack.channel(room).topic === "P2 checkout is failing · Lead: nobody yet");
    await waitForPost(town, room, /shop\/checkout is failing[\s\S]*Not affected: .*payments/);
    await waitForPost(town, room, /Who leads\?[\s\S]*Likely cause/);
    await waitForPost(town, "#general", /Incident inc-1: P2 checkout is failing/);
  });

  await t.test("Ben takes the lead from his direct message", async () => {
    const call = await slack.waitForMessage(
      ({ channel, text }) => channel.startsWith("D") && /on call for primary/.test(text),
    );
    await pressLabel(town, ben, call, "I lead");
    await until(town, () => /Lead: Ben/i.test(slack.channel(room).topic));
    await pressLabel(town, ben, summary, "Change severity");
    await slack.waitForModal(ben);
    await slack.as(ben).submit({ severity: "P1" });
    await waitForPost(town, room, /changed the severity from P2 to P1/);
  });

  await t.test("Dev declares the same, is offered the open one, and catches up", async () => {
    await jumpWhenIdle(town, clock, () => 120_000);
    const offer = await waitForEphemeral(town, dev, /inc-1 is already open/, () =>
      slack.as(dev).command("#general", "/ops", "incident Nobody can pay: Checkout!"),
    );
    await waitForEphemeral(town, dev, /You come in after \dm[\s\S]*Lead:.* Ben[\s\S]*Still to check/i, () =>
      pressLabel(town, dev, offer, "Join"),
    );
    assert.ok(!slack.messages(room).some((one) => /You come in/.test(one.text)));
  });

  await t.test("queries need no target, all see the answers, and the checklist ticks itself", async () => {
    await slack.as(ana).say(room, "!status");
    const checklist = await waitForPost(town, room, /Checklist service-down: 1 of 5/);
    await pressLabel(town, dev, checklist, "Errors in the log");
    await pressLabel(town, dev, checklist, "Support is told");
    await slack.as(ana).say(room, "!changes");
    await waitForPost(town, room, /Checklist service-down: 4 of 5/);
    await slack.as(ana).command(room, "/ops", "history");
    await waitForPost(town, room, /4 revisions of .*checkout/);
    assert.match(await timeline(/ran “history”/), /ran “status”: .*checkout/);
  });

  await t.test("notes and marked messages follow their edits and deletions", async () => {
    await waitForEphemeral(town, ana, /in the timeline/, () =>
      slack.as(ana).say(room, `!note I ran "kubectl -n shop --force, it's no use`),
    );
    await slack.as(dev).say(room, "support has 40 tickets");
    const [note, tickets] = [await waitForPost(town, room, /^!note/), await waitForPost(town, room, /^support has/)];
    await waitForEphemeral(town, ben, /in the timeline/, () => slack.as(ben).react(room, tickets.ts, "pushpin"));
    await waitForEphemeral(town, ana, /in the timeline/, () => slack.as(ana).messageShortcut("mark_message", tickets));
    const before = await timeline(/tickets/);
    assert.match(before, /I ran "kubectl -n shop --force, it's no use/);
    assert.equal(before.match(/support has 40/g).length, 1);
    await slack.as(ana).edit(room, note.ts, "!note the cache is cold");
    await slack.as(dev).remove(room, tickets.ts);
    assert.match(await timeline(/edited/), /: the cache is cold \(edited\)/);
    assert.doesNotMatch(await timeline(/deleted message/), /40 tickets/);
  });

  await t.test("Ana adopts the mend, and two others approve it", async () => {
    await pressLabel(town, ana, await waitForPost(town, room, /Not affected/), "Roll back");
    const card = await cardOf(town, requestIn(messageText(await waitForPost(town, room, /r-[0-9a-z]{7}\b/))));
    await waitForPost(town, room, /Now:.*Roll back.*Review/);
    await approve(town, ben, card);
    await approve(town, finn, card);
    await waitForCardText(town, card, /is done and verified/);
    assert.match(await timeline(/finn/), /Roll back[\s\S]*Ben.* approved[\s\S]*Finn.* approved[\s\S]*(done|verified)/i);
  });

  await t.test("Chloe takes over and sends the drafted update", async () => {
    await slack.as(ben).say(room, `!incident role lead <@${chloe}>`);
    await waitForPost(town, room, /gave the role lead to Chloe[\s\S]*Still to check/i);
    await until(town, () => slack.channel(room).members.includes(chloe));
    await pressLabel(town, chloe, summary, "Mark as mitigated");
    await pressLabel(town, chloe, await waitForPost(town, room, /marked it as mitigated/), "Write an update");
    assert.match(JSON.stringify(await slack.waitForModal(chloe)), /This is mitigated/);
    assert.ok(!slack.messages("#payments").some(({ text }) => text.startsWith("Update")));
    await slack.as(chloe).submit({ news: "Payments work “as usual” again --incident inc-9" });
    await waitForPost(town, "#payments", /Payments work "as usual" again --incident inc-9[\s\S]*Update from Chloe/i);
  });

  await t.test("it is resolved and archived, and reopens in a new channel that links the old one", async () => {
    await pressLabel(town, chloe, summary, "Resolve");
    await waitForPost(town, "#general", /checkout is failing \(resolved\)/);
    await jumpWhenIdle(town, clock, () => 3 * 86_400_000);
    await until(town, () => slack.channel(room).archived);
    assert.match(await sendCommand(town, ana, "incident reopen INC-1 it fails again"), /inc-1 is open/);
    await waitForPost(town, `${room}-2`, new RegExp(`Who leads[\\s\\S]*Earlier in <#${slack.channel(room).id}`));
    await until(town, () => slack.channel(`${room}-2`).members.includes(dev));
  });

  assert.deepEqual(slackViolationsOf(slack), []);
});
