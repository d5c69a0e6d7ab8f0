// Tests what other writes do to an armed undo, and to the promise on its card.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
} from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { advanceTime, shop, thread, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, eve, startTestEnv } from "../support/test-env.ts";
import { cardSaying, imageOf, imageTrouble, seedHealthy, setImage, withRules } from "../support/undo-if-worse.ts";

const testEnv = await startTestEnv({ after }, { imageTrouble, config: oneApproval });
const { objects } = testEnv.cluster;
const clock = new JumpClock();
const names = ["debugged", "returned", "overwritten", "paused", "deleted", "ruled", "risky"];
before(async () => {
  await Promise.all(names.map((name) => seedHealthy(testEnv, name)));
  await testEnv.startBot({ clock, pace: noRateLimit });
});

const soon = (card: Message, says: RegExp) => withFastTime(clock, cardSaying(testEnv, card, says));
const later = (ms: number) => advanceTime({ testEnv, clock }, ms);
const container = (name: string) => mapAt(objects.get(shop(name)), "spec", "template", "spec", "containers", 0);
const variables = (name: string) => listAt(container(name), "env").map((variable) => textAt(variable, "name"));

async function run(command: string, says: RegExp, requester = ana): Promise<Message> {
  const card = await requestChange(testEnv, requester, command);
  await approve(testEnv, ben, card);
  await cardSaying(testEnv, card, says);
  return card;
}

/** A missing image counts as worse only after 20 s. */
const releaseBad = (name: string) => run(`${setImage(name, "missing")} --undo-if-worse`, /Stop watching/);
const releaseGood = (name: string) => run(`${setImage(name, "v2")} --undo-if-worse`, /Done and verified/);

async function assertWithdrawn(card: Message, why: RegExp): Promise<void> {
  await testEnv.idle();
  assert.doesNotMatch(await cardSaying(testEnv, card, why), /Undo if worse/);
  const notices = thread(testEnv, card)
    .map(messageText)
    .filter((text) => why.test(text));
  assert.deepEqual(
    notices.map((text) => [text.includes(ana), text.includes(ben)]),
    [[true, false]],
  );
}

test("Guarantee (execution): An automatic undo keeps a colleague's later change, and does not wait for its rollout", async () => {
  const release = await releaseBad("debugged");
  const debug = await run("set env shop/debugged TRACE=on for 5m", /Stop watching/, eve);
  await soon(release, /Undone and verified/);
  assert.equal(container("debugged").image, imageOf("v1"));
  assert.ok(variables("debugged").includes("TRACE"));
  await later(5 * 60_000);
  await soon(debug, /Returned and verified/);
});

test("Guarantee (execution): A timed return does not end an automatic undo, which does not bring the expired value back", async () => {
  const debug = await run("set env shop/returned TRACE=on for 1h", /Done and verified/, eve);
  const release = await releaseBad("returned");
  await sendCommand(testEnv, eve, `cancel ${idOf(debug)}`);
  await waitFor("the return", () => !variables("returned").includes("TRACE"));
  assert.equal(container("returned").image, imageOf("missing"));
  await soon(release, /Undone and verified/);
  await soon(debug, /Returned and verified/);
  assert.deepEqual([container("returned").image, variables("returned").includes("TRACE")], [imageOf("v1"), false]);
});

test("Guarantee (execution): An undo that can no longer run leaves its card before any harm, and its requester is mentioned", async () => {
  const withPod = (spec: JsonObject) => ({ spec: { template: { spec } } });
  const stories = {
    overwritten: [withPod({ containers: [{ name: "overwritten", image: imageOf("v3") }] }), /No undo any more/],
    paused: [{ spec: { paused: true } }, /No undo any more: \S+ is paused/],
    deleted: [null, /No undo any more: .*deleted/],
    risky: [withPod({ hostPID: true }), /No automatic undo while this lasts: .*a risk that was not approved/],
  } as const;
  for (const [name, [patch, why]] of Object.entries(stories)) {
    const card = await releaseGood(name);
    await testEnv.idle();
    if (patch === null) objects.delete(shop(name));
    else objects.edit(shop(name), patch);
    await later(5_000);
    await assertWithdrawn(card, why);
  }
});

test("the promise is off the card while the policy refuses the undo", async () => {
  const card = await releaseGood("ruled");
  const original = readFileSync(testEnv.configFile, "utf8");
  const apply = (text: string) => {
    writeFileSync(testEnv.configFile, text);
    return requestAndComplete(testEnv, ana, "policy apply because of an audit");
  };
  await apply(withRules(original, { name: "by-git", when: { verbs: "set image", names: "ruled" }, deny: "Use Git." }));
  await assertWithdrawn(card, /No automatic undo while this lasts: .*Use Git/);
  await apply(original);
  await cardSaying(testEnv, card, /Undo if worse.* until/);
});
