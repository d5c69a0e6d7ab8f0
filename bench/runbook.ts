// Measures the bot's CPU time for a runbook of 500 steps against the same steps typed one by one.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { at } from "../demo/cluster/json.ts";
import { deployment } from "../demo/cluster/seed/workload.ts";
import { allSent } from "../test/faults/history/idle.ts";
import { letAccount, withRunbooks } from "../test/support/procedures.ts";
import { shop } from "../test/support/story.ts";
import { approve, idOf, requestIn, saysOf, tell, wordsOf } from "../test/support/talk.ts";
import { ana, ben, breachesOf, startTown, type Town } from "../test/support/town.ts";
import type { Pace } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import type { ReplicaOptions } from "./support/replica.ts";
import { type Part, startPart } from "./support/start-part.ts";

const mostSteps = 500;
const patienceMs = 900_000;
const free = { name: "free", when: { verbs: "pause" }, allow: true, replaces: "two-people" };

/** A workload for each step: what a run keeps about its targets grows with them. */
const appsOf = (steps: number): readonly string[] => Array.from({ length: steps }, (_, index) => `app-${index}`);
const runbookOf = (steps: number, apps: number) => ({
  steps: appsOf(steps).map((name, index) => ({ name, command: `pause app-${index % apps}` })),
});

export async function measure({ quick }: Pace): Promise<readonly Figure[]> {
  const whole = quick ? 30 : mostSteps;
  const runbooks = [whole / 10, whole, mostSteps].map((steps) => [`steps-${steps}`, runbookOf(steps, whole)]);
  const ends: (() => Promise<void>)[] = [];
  const config = withRunbooks(Object.fromEntries(runbooks), [free]);
  const town = await startTown({ after: (end) => void ends.push(end) }, { config });
  try {
    letAccount(town);
    const bot = await botIn(town);
    ends.unshift(bot.stop);
    // Code is compiled.
    await compared(town, bot, whole / 10);
    const small = await compared(town, bot, whole / 10);
    const large = await compared(town, bot, whole);
    if (quick) await showLongest(town, whole);
    assert.deepEqual(breachesOf(town.slack), []);
    await bot.stop();
    const bytes = (await town.records()).map((record) => Buffer.byteLength(JSON.stringify(record)));
    return [
      ...Object.entries({ tenth: small, whole: large }).flatMap(([size, { steps, run, typed, ratio }]) => [
        { name: `runbook.${size}.size`, value: steps, unit: "steps" },
        { name: `runbook.${size}.run`, value: run, unit: "ms/step" },
        { name: `runbook.${size}.typed`, value: typed, unit: "ms/step" },
        { name: `runbook.${size}.against-typed`, value: ratio, unit: "ratio", bound: atMost(2) },
      ]),
      { name: "runbook.step-against-a-tenth", value: large.run / small.run, unit: "ratio", bound: atMost(1.5) },
      { name: "runbook.longest-audit-entry", value: Math.max(...bytes) / 1_000, unit: "kB" },
      { name: "runbook.guard", value: large.ratio, unit: "ratio", bound: atMost(4), decides: true },
    ];
  } finally {
    for (const end of ends) await end();
  }
}

/** Not paused, and without pods: the cheaper a step is, the more the runbook's own cost shows. */
async function putApps({ cluster }: Town, count: number): Promise<void> {
  const image = "registry.acme.example/shop/web:v1";
  for (const name of appsOf(count)) {
    const { generation } = cluster.objects.put(deployment({ namespace: "shop", name, image, replicas: 0 })).metadata;
    // One by one: the controllers share this thread with Slack, whose socket must be answered.
    while (Number(at(cluster.objects.get(shop(name)), "status", "observedGeneration") ?? 0) < Number(generation))
      await sleep(1);
  }
}

async function botIn({ slack, configFile }: Town): Promise<Part> {
  const { apiUrl, botToken, appToken } = slack;
  const detail: ReplicaOptions = { configFile, apiUrl, botToken, appToken, databaseUrl: null, paced: false };
  const bot = await startPart("replica.ts", { detail });
  await slack.waitForConnections(1);
  return bot;
}

async function compared(town: Town, bot: Part, steps: number) {
  const cpuMsOf = async (work: typeof byRunbook): Promise<number> => {
    await putApps(town, steps);
    const before = await bot.usage();
    await work(town, steps);
    await allSent(town);
    for (const name of appsOf(steps))
      assert.equal(at(town.cluster.objects.get(shop(name)), "spec", "paused"), true, name);
    return ((await bot.usage()).cpuMicros - before.cpuMicros) / 1_000 / steps;
  };
  const run = await cpuMsOf(byRunbook);
  const typed = await cpuMsOf(oneByOne);
  return { steps, run, typed, ratio: run / typed };
}

/** Not by the command's answer: that gives up after a minute, which planning can take on a busy machine. */
async function cardFor({ slack }: Town, steps: number) {
  await slack.as(ana).command("#general", "/ops", `run steps-${steps}`);
  return slack.waitForMessage(({ text }) => text.includes(`“steps-${steps}” waits to be approved`), patienceMs);
}

async function byRunbook(town: Town, steps: number): Promise<void> {
  const card = await cardFor(town, steps);
  await approve(town, ben, card);
  const hasEnded = ({ text }: { text: string }) =>
    / (is done and verified|failed) /.test(text) && text.includes(idOf(card));
  const end = await town.slack.waitForMessage(hasEnded, patienceMs);
  assert.match(wordsOf(end), /All steps are done/);
}

async function oneByOne(town: Town, steps: number): Promise<void> {
  for (const name of appsOf(steps)) {
    const id = requestIn(await tell(town, ana, `pause shop/${name}`));
    await town.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  }
}

/** Where it is not run, its card, form and audit line are held to Slack's limits all the same. */
async function showLongest(town: Town, apps: number): Promise<void> {
  await putApps(town, apps);
  await town.press(ben, await cardFor(town, mostSteps), "open-approve");
  await town.slack.waitForModal(ben);
  await allSent(town);
}
