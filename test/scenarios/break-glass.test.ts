// Tests that break-glass runs a pending request, notifies everybody, and blocks the next use until two review it.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { breakGlass, withBreakGlass } from "../support/break-glass.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { rateLimitRefillMs, errorsOf, seedDeployment, waitForFirstRevision, advanceTime, writesFor } from "../support/scenario-steps.ts";
import { requestChange, waitForCardText, idOf, requestIn, saysOf, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, chloe, dev, eve, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

async function arrive(t: TestContext, names: readonly string[], more = ""): Promise<{ town: TestEnv; clock: JumpClock }> {
  const town = await startTestEnv(t, { config: withBreakGlass(more) });
  for (const name of names) seedDeployment(town.cluster, name);
  await waitForFirstRevision(town.cluster, names.at(-1) ?? "");
  const clock = new JumpClock();
  await town.startBot({ clock });
  return { town, clock };
}

const hour = 3_600_000;

function told(town: TestEnv, where: string, words: string): boolean {
  return town.slack.messages(where).some((message) => messageText(message).includes(words));
}

/** In the direct messages between the bot and this person. */
function toldDirectly(town: TestEnv, user: string, words: string): Promise<Message> {
  const { slack } = town;
  return slack.waitForMessage((message) => {
    const channel = slack.channel(message.channel);
    return channel?.kind === "im" && channel.members.includes(user) && messageText(message).includes(words);
  }, 10_000);
}

test("Guarantee (emergencies): Break-glass is announced at once, must be reviewed by two others, and is blocked until then", async (t) => {
  const { town, clock } = await arrive(t, ["one", "two"]);
  const { slack } = town;
  const one = await requestChange(town, ana, "restart shop/one");
  const id = idOf(one);
  assert.match(await breakGlass(town, ana, { request: id, id, target: "two" }), /Nothing was started: you typed .*two/);
  assert.match(await breakGlass(town, ana, { request: id, id: "r-0000000", target: "one" }), /Nothing was started/);
  assert.equal(writesOf(town.cluster).length, 0);
  assert.match(
    await breakGlass(town, ana, { id, target: "one" }),
    /starts without 2 approvals from payments-leads or platform/,
  );
  assert.match(
    await waitForCardText(town, one, /is done and verified/),
    /used break-glass, without 2 approvals from.*checkout is down/s,
  );
  assert.equal(writesFor(town.cluster, id).length, 1);
  clock.jump(rateLimitRefillMs);
  for (const where of ["#countersign-audit", "#payments"])
    await slack.waitUntil(() => told(town, where, `cancel ${id}`) || undefined, `the alarm in ${where}`, 60_000);
  for (const user of [ben, chloe, finn]) {
    await toldDirectly(town, user, "Break-glass by ana");
  }
  const two = await requestChange(town, ana, "restart shop/two");
  assert.match(
    await sendCommand(town, ana, `breakglass ${idOf(two)} because again`),
    /still needs 2 reviews from payments-leads or security/s,
  );
  assert.match(
    await sendCommand(town, ana, `review ${id} ok because I was right`),
    /You can't review the break-glass on .*: you used it/,
  );
  assert.match(await sendCommand(town, dev, `review ${id} ok because fine`), /only payments-leads or security can/);
  assert.match(await sendCommand(town, ben, `review ${id} ok`), /A review needs a reason/);
  assert.match(await sendCommand(town, ben, `review ${id} ok because nobody answered`), /1 more is needed/);
  assert.match(await sendCommand(town, ben, `review ${id} ok because twice`), /You have already reviewed/);
  assert.match(await sendCommand(town, ana, `breakglass ${idOf(two)} because again`), /still needs 1 review from/);
  assert.match(await sendCommand(town, chloe, `review ${id} not-ok because I was awake`), /The review is complete: not-ok/);
  assert.match(await sendCommand(town, ana, "reviews"), /Reviewed.*was not right/s);
  assert.match(await sendCommand(town, ana, `request ${id}`), /not ok: I was awake/);
  assert.match(await breakGlass(town, ana, { id: idOf(two), target: "two" }), /starts without/);
  await waitForCardText(town, two, /is done and verified/);
  await town.stopBot();
  const records = await town.records();
  const of = (code: string) => records.filter((record) => record.code === code);
  assert.equal(of("breakglass.used").length, 2);
  assert.deepEqual(
    of("breakglass.refused").map((record) => record.details.refusal),
    ["not-confirmed", "not-confirmed", "review-missing", "review-missing"],
  );
  for (const { details } of of("breakglass.refused"))
    assert.match(
      String(details.command),
      /^breakglass r-\w{7}( because [a-z ]+)?$/,
      "what was typed into the form is not in the record",
    );
  assert.deepEqual(
    of("review.done").map((record) => record.details.state),
    ["not-ok"],
  );
  assert.deepEqual(errorsOf(town), []);
});

test("where only some risks are reached, the plan that waits is asked for them, not the verb", async (t) => {
  const reached = "when: { environments: production, risks: [all-pods-restart] }";
  const config = (text: string) => withBreakGlass()(text).replace("when: { environments: production }", reached);
  const town = await startTestEnv(t, { config });
  seedDeployment(town.cluster, "one");
  await waitForFirstRevision(town.cluster, "one");
  await town.startBot();
  const restart = await requestChange(town, ana, "restart shop/one");
  const scale = await requestChange(town, ana, "scale shop/one 2");
  assert.match(await sendCommand(town, ana, `breakglass ${idOf(scale)} because x`), /does not allow break-glass for this/);
  assert.match(await breakGlass(town, ana, { id: idOf(restart), target: "one" }), /starts without 2 approvals from/);
  await waitForCardText(town, restart, /is done and verified/);
});

test("a review is reminded of at half time, escalated at its end, and overdue blocks", async (t) => {
  const { town, clock } = await arrive(t, ["one", "two"], "  openUses: 5\n");
  const one = await requestChange(town, ana, "restart shop/one");
  await breakGlass(town, ana, { id: idOf(one), target: "one" });
  await waitForCardText(town, one, /is done and verified/);
  await advanceTime({ town, clock }, 13 * hour);
  await toldDirectly(town, ben, "still needs its review");
  await advanceTime({ town, clock }, 12 * hour);
  await toldDirectly(town, eve, "is overdue");
  clock.jump(rateLimitRefillMs);
  const two = await requestChange(town, ana, "restart shop/two");
  assert.match(await sendCommand(town, ana, `breakglass ${idOf(two)} because x`), /is overdue/);
  assert.match(await sendCommand(town, eve, `review ${idOf(one)} ok because I looked`), /1 more is needed/);
  await town.stopBot();
  assert.equal((await town.records()).filter((record) => record.code === "review.overdue").length, 1);
});

test("Guarantee (emergencies): Break-glass replaces missing approvals only: it runs nothing that was denied, halted, or is outside its rules", async (t) => {
  const { town } = await arrive(t, ["one"]);
  const card = await requestChange(town, ana, "restart shop/one");
  const id = idOf(card);
  const halt = await sendCommand(town, ana, "halt because a loop");
  await town.slack.waitForMessage(saysOf(requestIn(halt), "is done and verified"));
  assert.match(await sendCommand(town, ana, `breakglass ${id} because x`), /[Aa]ll changes/);
  const unhalt = idOf(await requestChange(town, ana, "unhalt because it is mended"));
  assert.match(await sendCommand(town, ana, `breakglass ${unhalt} because x`), /does not allow break-glass for this/);
  assert.match(await sendCommand(town, ana, `breakglass r-0000000 because x`), /There is no request/);
  assert.match(
    await sendCommand(town, ana, `breakglass ${id} --id ${id} --target one --token 1.x because x`),
    /in its own form/,
  );
  await town.vote(ben, card, "deny", "not today");
  await waitForCardText(town, card, /was denied/);
  assert.match(await sendCommand(town, ana, `breakglass ${id} because x`), /has already ended: denied/);
  assert.equal(writesOf(town.cluster).length, 0);
});

test("a channel and a group that nobody finds do not stop an emergency: the others are told, and who was not", async (t) => {
  const town = await startTestEnv(t, {
    config: (config) => withBreakGlass()(config).replace('tell: "#payments"', 'tell: ["#incidentz", "#payments"]'),
  });
  seedDeployment(town.cluster, "one");
  await waitForFirstRevision(town.cluster, "one");
  await town.startBot();
  const card = await requestChange(town, ana, "restart shop/one");
  const id = idOf(card);
  assert.match(
    await breakGlass(town, ana, { request: id, id, target: "one" }),
    /Not notified, .*#incidentz\. Tell them yourself/,
  );
  await town.slack.waitUntil(
    () => told(town, "#payments", "Not notified, because Slack does not find them: #incidentz") || undefined,
    "the alarm with whom it did not reach",
    60_000,
  );
  await waitForCardText(town, card, /is done and verified/);
  assert.equal(writesFor(town.cluster, id).length, 1);
});
