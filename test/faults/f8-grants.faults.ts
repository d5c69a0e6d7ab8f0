// F8: the reaper ends temporary access while the bot is down; without a reaper, the bot ends it on restart.
import assert from "node:assert/strict";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { DEMO_REAPER, signInRights } from "../../demo/cluster/seed/rights.ts";
import { startDemoReaper } from "../../demo/reaper.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { silent } from "../store/samples.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { clusterNames, startGrantsTestEnv } from "../support/grants.ts";
import { ana, ben, chloe, finn, type TestEnv } from "../support/test-env.ts";
import { embeddedBackend as embedded } from "./history/backends.ts";
import { givenSeed } from "./history/random.ts";
import { Recorder } from "./history/recorder.ts";
import { report, within } from "./history/report.ts";
import { assertInvariants } from "./history/save.ts";

const seed = givenSeed();
const lengthMs = 60_000;

interface Granted {
  readonly testEnv: TestEnv;
  readonly bot: CrashingBot;
  readonly recorder: Recorder;
  /** By the cluster's clock, which is this machine's. */
  readonly until: number;
}

const bindings = ({ cluster }: TestEnv): number =>
  cluster.objects.list("RoleBinding", "shop").filter(({ metadata }) => metadata.name.startsWith("countersign-grant-"))
    .length;

/** Asked for, countersigned, active; then the bot is killed. */
async function grantedThenKilled(t: TestContext): Promise<Granted> {
  const testEnv = await startGrantsTestEnv(t);
  const bot = new CrashingBot(testEnv, Date.now, clusterNames);
  t.after(() => bot.end());
  const recorder = new Recorder({ testEnv, part: "F8", seed, backend: embedded });
  recorder.members({ "payments-leads": [ben, chloe], platform: [finn, ana] });
  await bot.start();
  recorder.bot("serving");
  await recorder.command(ana, "grant me read-logs on shop for 1m because the load fails");
  const card = await testEnv.card(({ text }) => text.includes("waits to be approved"));
  for (const voter of [ben, chloe]) await recorder.vote(voter, card, "approve");
  const isDone = () =>
    testEnv.slack
      .messages(card.channel)
      .find(({ ts }) => ts === card.ts)
      ?.text.includes("is done");
  await testEnv.slack.waitUntil(() => (isDone() === true ? true : undefined), "the grant", 20_000);
  const until = Date.now() + lengthMs;
  bot.kill();
  await bot.gone();
  recorder.bot("down");
  assert.equal(bindings(testEnv), 1);
  return { testEnv, bot, recorder, until };
}

async function gone(testEnv: TestEnv, withinMs: number): Promise<number> {
  const began = performance.now();
  while (bindings(testEnv) > 0 && performance.now() - began < withinMs) await sleep(50);
  assert.equal(bindings(testEnv), 0, `access is still there after ${withinMs} ms`);
  return Date.now();
}

async function backAndWhole({ bot, recorder }: Granted): Promise<void> {
  await bot.start();
  recorder.bot("serving");
  await sleep(2_000);
  await bot.stop();
  await assertInvariants(await recorder.history());
}

test("F8: the bot dead for the whole time: the reaper ends it, or else the bot's next start does", {
  concurrency: true,
}, async (t) => {
  const byReaper = async (): Promise<number> => {
    const granted = await grantedThenKilled(t);
    const { testEnv, until } = granted;
    const kubeconfig = join(testEnv.directory, "reaper.kubeconfig");
    testEnv.cluster.kubeconfig(DEMO_REAPER, kubeconfig);
    const { access } = readConfig(testEnv.configFile);
    const rights = signInRights(DEMO_BOT, access);
    for (const object of rights) if (JSON.stringify(object).includes(DEMO_REAPER)) testEnv.cluster.objects.put(object);
    const reaper = await startDemoReaper(kubeconfig, access.namespace, silent);
    t.after(() => reaper.stop());
    const goneAt = await gone(testEnv, lengthMs + 60_000);
    assert.ok(goneAt > until - 10_000, "not before its time");
    await backAndWhole(granted);
    return goneAt - until;
  };
  const byStart = async (): Promise<number> => {
    const granted = await grantedThenKilled(t);
    const { testEnv, bot, recorder, until } = granted;
    await sleep(Math.max(0, until + 2_000 - Date.now()));
    assert.equal(bindings(testEnv), 1, "nobody else ended it");
    const began = performance.now();
    await bot.start();
    recorder.bot("serving");
    await gone(testEnv, 60_000);
    const tookMs = performance.now() - began;
    await sleep(1_000);
    await bot.stop();
    await assertInvariants(await recorder.history());
    return tookMs;
  };
  const [reaper, start] = await Promise.allSettled([byReaper(), byStart()]);
  if (reaper.status === "rejected") throw reaper.reason;
  if (start.status === "rejected") throw start.reason;
  const [reaped, swept] = [reaper.value, start.value];
  report(t, {
    part: "F8",
    backend: embedded.name,
    seed,
    figures: [
      within("ended by the reaper after its time, the bot dead", 60_000, Math.max(0, reaped)),
      within("swept by the next start, the start included", 5_000, swept),
    ],
  });
});
