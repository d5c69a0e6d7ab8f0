// F18: kills the bot anywhere in a timed change of a ConfigMap; each write and each restart is made once, there and back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { at, numberAt } from "../../src/core/json/json.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { makeBotAdmin } from "../scenarios/ways/stage.ts";
import { byEnvFrom, configMap, user } from "../support/config-maps.ts";
import { lineOf } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { faultOnce, isWriteTo, shop } from "../support/scenario-steps.ts";
import { ana, startTestEnv, writesOf } from "../support/test-env.ts";
import { withRules } from "../support/undo-if-worse.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

/** A word in a transaction's statements, or the resource that a call to the cluster writes. */
type Point = ({ readonly word: string } | { readonly writes: string }) & { readonly isOfReturn?: true };

const points: Readonly<Record<string, Point>> = {
  "the claim": { word: "execution.claimed" },
  "the change": { writes: "configmaps" },
  "the intent of the restart": { word: "Restart it for the changed values" },
  "the restart": { writes: "deployments" },
  "the request of the return": { word: "undo.intended", isOfReturn: true },
  "the return": { writes: "configmaps", isOfReturn: true },
  "the restart of the return": { writes: "deployments", isOfReturn: true },
  "the end": { word: "undo.ended", isOfReturn: true },
};
const kills = Object.keys(points).flatMap((name) => (["before", "after"] as const).map((when) => ({ when, name })));
const miniature = ["after the restart", "after the request of the return", "after the return"];

const atOnce = { name: "settings", when: { verbs: ["set config", "restart"] }, allow: true, replaces: "two-people" };

for (const [index, backend] of everyBackend.entries())
  test(`F18 on ${backend.name}: a timed change of a ConfigMap that is killed anywhere returns once`, async (t) => {
    const chosen = kills.filter(({ when, name }) => sized(true, miniature[index] === `${when} ${name}`));
    const { databaseUrl } = await backend.open(t);
    const clock = new JumpClock();
    const slack = { clock: { ...systemClock, now: () => clock.now() } };
    const testEnv = await startTestEnv(t, { databaseUrl, config: (text) => withRules(text, atOnce), slack });
    makeBotAdmin(testEnv);
    const fleet = new Fleet(t, { testEnv, clock, backend });
    for (const [number, kill] of chosen.entries()) await killedChange(fleet, kill, `app${number}x`);
    await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    const figures = [atLeast("timed changes killed and returned", sized(kills.length, 1), chosen.length)];
    report(t, { part: "F18", backend: backend.name, seed: givenSeed(), figures });
  });

async function killedChange(fleet: Fleet, { when, name }: (typeof kills)[number], app: string): Promise<void> {
  const { testEnv, bots } = fleet;
  const { cluster, slack } = testEnv;
  const point = points[name] ?? assert.fail(name);
  const where = `killed ${when} ${name}`;
  cluster.objects.put(configMap(app, { MODE: "old" }));
  cluster.objects.put(user(app, byEnvFrom(app)));
  await eventually("its pod", () => numberAt(cluster.objects.get(shop(app)), 0, "status", "availableReplicas") > 0);
  await fleet.start();

  async function runUntil(words: RegExp, isKilled: boolean, begin: () => unknown): Promise<void> {
    const what = `${words.source}, ${where}`;
    const isSaid = () => slack.messages("#general").some((one) => one.text.includes(app) && words.test(lineOf(one)));
    if (isKilled) await arm(fleet, { point, when, app });
    await begin();
    if (!isKilled) return eventually(what, isSaid);
    await eventually(`the kill, ${where}`, () => fleet.alive < bots.length);
    for (const bot of bots) bot.disarm();
    await fleet.goOnUntil(what, isSaid);
    await fleet.start();
  }

  const command = `set config shop/${app} MODE=new for 10m`;
  await runUntil(/Done and verified/, !point.isOfReturn, () => slack.as(ana).command("#general", "/ops", command));
  await runUntil(/Returned and verified/, point.isOfReturn === true, () => fleet.leap(10 * minuteMs));
  const written = writesOf(cluster)
    .filter((call) => call.done && isWriteTo(app)(call) && /MODE|restartedAt/.test(call.body))
    .map(({ path }) => path.split("/").at(-2));
  assert.deepEqual(written, ["configmaps", "deployments", "configmaps", "deployments"], where);
  assert.equal(at(cluster.objects.get({ ...shop(app), kind: "ConfigMap" }), "data", "MODE"), "old", where);
}

async function arm(
  { testEnv, bots }: Fleet,
  { point, when, app }: { readonly point: Point; readonly when: "before" | "after"; readonly app: string },
): Promise<void> {
  if ("word" in point)
    return void (await Promise.all(bots.map((bot) => bot.arm({ word: point.word, when, times: 1 }))));
  faultOnce(
    testEnv.cluster,
    (call) => isWriteTo(app)(call) && call.path.includes(point.writes),
    when === "before" ? { reset: true } : { dropReplyAfterEffect: true },
    () => {
      for (const bot of bots) bot.kill();
    },
  );
}
