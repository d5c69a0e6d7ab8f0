// Tests what a cluster keeps and loses when it is renamed, removed or moved to another environment.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { startApprovedDrill } from "../support/drills.ts";
import { bindingOf } from "../support/grants.ts";
import { waitForPost } from "../support/incidents.ts";
import { replicasOf } from "../support/runbooks.ts";
import { advanceTime, errorsOf, nextCard, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, dev, withStore, writesOf } from "../support/test-env.ts";
import { startTwoClusters, type TwoClusters } from "../support/two-clusters.ts";
import { typeIn } from "../support/watches.ts";

const hourMs = 3_600_000;
const textOf = (card: Message): string => messageText(card).replaceAll("\n", "");
const restartIn = ({ testEnv }: TwoClusters, cluster: string) =>
  sendCommand(testEnv, ana, `restart ${cluster}:shop/cart because it hangs`);

async function freeze({ testEnv }: TwoClusters, place: string): Promise<string> {
  const card = await requestAndComplete(testEnv, ana, `freeze ${place} for 8h because of the sale`);
  return /fz-\w+/.exec(card)?.[0] ?? assert.fail(card);
}

async function grantInEast({ testEnv }: TwoClusters): Promise<string> {
  const card = await requestChange(testEnv, ana, `grant <@${dev}> read-logs on east:shop/ for 1h because of an alarm`);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  return idOf(card);
}

/** Returns the text of its card. */
async function applyPolicy(here: TwoClusters): Promise<string> {
  const card = await requestChange(here.testEnv, ana, "policy apply because of the new names");
  await approve(here.testEnv, ben, card);
  await waitForCardText(here.testEnv, card, /is done and verified/);
  return textOf(card);
}

async function passAnHour(here: TwoClusters, isOver: () => boolean): Promise<void> {
  await advanceTime(here, hourMs);
  const over = here.testEnv.slack.waitUntil(() => isOver() || undefined, "the clean-up", 60_000);
  await withFastTime(here.clock, over);
}

async function recorded({ testEnv }: TwoClusters, wanted: string): Promise<readonly string[]> {
  await testEnv.stopBot();
  return (await testEnv.records()).filter(({ code }) => code === wanted).map(({ details }) => String(details.says));
}

test("Guarantee (policy): A renamed cluster keeps its freezes, grants, watches, incidents and undos, and the card names what ends", async (t) => {
  const here = await startTwoClusters(t);
  const { testEnv } = here;
  await typeIn(testEnv, "#shop", ana, "watch east:shop/ --topics releases");
  const grant = await grantInEast(here);
  const drill = await startApprovedDrill(testEnv, "web", "service-down east:shop/web");
  const waiting = await requestChange(testEnv, ana, "scale east:shop/search 3 because of load");
  await requestAndComplete(testEnv, ana, 'schedule "status east:shop/" daily at 06:00 UTC', /is done/);
  const frozen = await freeze(here, "east");
  here.configure(["paris", "east"], ["west", "west"]);
  const card = await applyPolicy(here);
  const kept = `it keeps: freeze ${frozen}, the undo of r-\\w+, grant ${grant}, .*1 ongoing incident`;
  assert.match(
    card,
    new RegExp(`If it answers as paris, ${kept}.*and so ending: schedule r-\\w+, request ${idOf(waiting)}`),
  );
  assert.match(card, /1 watch/);
  await here.restart();
  assert.match(await restartIn(here, "paris"), new RegExp(frozen));
  assert.doesNotMatch(await restartIn(here, "west"), new RegExp(frozen));
  assert.match(await sendCommand(testEnv, ana, "freezes"), /Frozen now.*cluster paris/s);
  assert.match(await typeIn(testEnv, "#shop", ana, "watches"), /has 1 watch.*paris:shop: releases/);
  assert.match(await sendCommand(testEnv, ana, "grants"), /shop on paris/);
  await approve(testEnv, ben, waiting);
  assert.match(await waitForCardText(testEnv, waiting, /failed/), /cluster east is no longer configured/);
  assert.equal(replicasOf(testEnv, "web"), 0);
  await passAnHour(here, () => !bindingOf(here.east, grant) && replicasOf(testEnv, "web") === 3);
  assert.match((await recorded(here, "cluster.changed")).at(-1) ?? "", /^Cluster east is now called paris\. It keeps/);
  const incident = await withStore(testEnv.directory, (store) => store.incidents.get(drill.id ?? ""));
  assert.equal(incident?.service?.cluster, "paris");
  assert.ok(testEnv.faults.some((line) => line.includes("Cluster east is now called paris")));
  assert.deepEqual(errorsOf(testEnv), []);
});

test("Guarantee (policy): A rename without a card waits for an unreachable cluster, over restarts, and doctor and the log say so", async (t) => {
  const here = await startTwoClusters(t);
  const { testEnv } = here;
  await typeIn(testEnv, "#shop", ana, "watch east:shop/ --topics releases");
  const grant = await grantInEast(here);
  const frozen = await freeze(here, "east");
  await testEnv.idle();
  here.configure(["paris", "east"], ["west", "west"]);
  const waits = `Cluster east is no longer configured. If it answers as paris, it keeps: freeze ${frozen}`;
  assert.ok((await here.doctor()).includes(`Once the bot runs with this file: ${waits}`));
  here.gateway.leadTo(null);
  await here.acceptOnMachine();
  await here.restart();
  await advanceTime(here, 60_000);
  assert.match(await sendCommand(testEnv, ana, "freezes"), /Frozen now.*cluster paris/s);
  assert.ok((await here.doctor()).includes(`cluster east: ${waits}, grant ${grant}, 1 watch.`));
  here.gateway.leadTo(here.east);
  await passAnHour(here, () => !bindingOf(here.east, grant));
  assert.match(await restartIn(here, "paris"), new RegExp(frozen));
  assert.match(await typeIn(testEnv, "#shop", ana, "watches"), /has 1 watch.*paris:shop: releases/);
  assert.match(await here.doctor(), /ok cluster paris: Cluster east is now called paris/);
  const said = await recorded(here, "cluster.changed");
  assert.deepEqual(
    said.map((says) => says.split(".")[0]),
    ["Cluster east is no longer configured", "Cluster east is now called paris"],
  );
});

test("Guarantee (policy): Where two clusters swap their names, freezes and grants stay with their cluster", async (t) => {
  const here = await startTwoClusters(t);
  const { testEnv } = here;
  await typeIn(testEnv, "#shop", ana, "watch east:shop/ --topics releases");
  await typeIn(testEnv, "#shop", ana, "watch west:shop/ --topics problems");
  const grant = await grantInEast(here);
  const frozen = await freeze(here, "east");
  here.configure(["east", "west"], ["west", "east"]);
  await applyPolicy(here);
  await here.restart();
  await testEnv.idle();
  const card = await applyPolicy(here);
  assert.ok(
    card.includes(`Cluster east is now called west. It keeps: freeze ${frozen}, grant ${grant}, 1 watch.`),
    card,
  );
  assert.match(await restartIn(here, "west"), new RegExp(frozen));
  assert.doesNotMatch(await restartIn(here, "east"), new RegExp(frozen));
  const watches = await typeIn(testEnv, "#shop", ana, "watches");
  for (const watch of ["west:shop: releases", "east:shop: problems"]) assert.ok(watches.includes(watch), watches);
  assert.ok(bindingOf(here.east, grant));
  await passAnHour(here, () => !bindingOf(here.east, grant));
  assert.deepEqual(writesOf(here.west), []);
});

test("Guarantee (policy): A freeze ends with a removed cluster or an environment only if the approved card names it", async (t) => {
  const here = await startTwoClusters(t);
  const { testEnv } = here;
  await typeIn(testEnv, "#shop", ana, "watch east:shop/ --topics releases");
  const grant = await grantInEast(here);
  const ofEast = await freeze(here, "east");
  here.configure(["west", "west", "test"]);
  const first = await requestChange(testEnv, ana, "policy apply because east is gone");
  const ends = `Ending for it: freeze ${ofEast}, 1 watch. The bot can't clean up there: grant ${grant}.`;
  assert.ok(textOf(first).includes(ends), textOf(first));
  const ofLive = await freeze(here, "live");
  await approve(testEnv, ben, first);
  const second = await nextCard(testEnv, first);
  assert.ok(textOf(second).includes(`live to test. No longer in force for it: freeze ${ofLive}.`), textOf(second));
  await approve(testEnv, ben, second);
  await waitForCardText(testEnv, second, /is done and verified/);
  await here.restart();
  const listed = await sendCommand(testEnv, ana, "freezes");
  assert.match(listed, /Nothing is frozen now.*Not in force: no configured cluster matches/s);
  assert.doesNotMatch(listed, /Frozen now/);
  assert.ok((await here.doctor()).includes(`freeze ${ofEast}: It is not in force`));
  await withFastTime(here.clock, waitForPost(testEnv, "#shop", /has ended.*east is no longer configured/));
  await requestAndComplete(testEnv, ana, `unfreeze ${ofEast} because east is gone`);
});
