// Measures the bot's CPU time for a runbook of 500 steps against the same steps typed one by one.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { at } from "../demo/cluster/json.ts";
import { deployment } from "../demo/cluster/seed/workload.ts";
import { waitUntilAllSent } from "../test/faults/history/idle.ts";
import { approve, idOf, messageText, requestIn, saysOf, sendCommand } from "../test/support/chat.ts";
import { grantAccountRights, withRunbooks } from "../test/support/runbooks.ts";
import { shop } from "../test/support/scenario-steps.ts";
import { ana, ben, slackViolationsOf, startTestEnv, type TestEnv } from "../test/support/test-env.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import type { ReplicaOptions } from "./support/replica.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { clusterKind, runningTally, totalOf } from "./support/work.ts";

const maxSteps = 500;
const timeoutMs = 900_000;
const free = { name: "free", when: { verbs: "pause" }, allow: true, replaces: "two-people" };

/** A workload for each step: what a run keeps about its targets grows with them. */
const appsOf = (steps: number): readonly string[] => Array.from({ length: steps }, (_, index) => `app-${index}`);
const runbookOf = (steps: number, apps: number) => ({
  steps: appsOf(steps).map((name, index) => ({ name, command: `pause app-${index % apps}` })),
});

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  const whole = quick ? 30 : maxSteps;
  const runbooks = [whole / 10, whole, maxSteps].map((steps) => [`steps-${steps}`, runbookOf(steps, whole)]);
  const ends: (() => Promise<void>)[] = [];
  const config = withRunbooks(Object.fromEntries(runbooks), [free]);
  const testEnv = await startTestEnv({ after: (end) => void ends.push(end) }, { config });
  try {
    grantAccountRights(testEnv);
    const bot = await botIn(testEnv);
    ends.unshift(bot.stop);
    // Code is compiled.
    await compared(testEnv, bot, whole / 10);
    const small = await compared(testEnv, bot, whole / 10);
    const large = await compared(testEnv, bot, whole);
    if (quick) await showLongest(testEnv, whole);
    assert.deepEqual(slackViolationsOf(testEnv.slack), []);
    await bot.stop();
    const bytes = (await testEnv.records()).map((record) => Buffer.byteLength(JSON.stringify(record)));
    return [
      ...Object.entries({ tenth: small, whole: large }).flatMap(([size, { steps, run, typed, ratio }]) => [
        { name: `runbook.${size}.size`, value: steps, unit: "steps" },
        { name: `runbook.${size}.run`, value: run, unit: "ms/step" },
        { name: `runbook.${size}.typed`, value: typed, unit: "ms/step" },
        { name: `runbook.${size}.against-typed`, value: ratio, unit: "ratio", bound: atMost(2), decides: true },
      ]),
      { name: "runbook.step.statements", value: large.statements, unit: "statements/step", bound: atMost(70) },
      { name: "runbook.step.cluster-calls", value: large.clusterCalls, unit: "calls/step", bound: atMost(15) },
      { name: "runbook.step-against-a-tenth", value: large.run / small.run, unit: "ratio", bound: atMost(1.5) },
      { name: "runbook.longest-audit-entry", value: Math.max(...bytes) / 1_000, unit: "kB" },
    ];
  } finally {
    for (const end of ends) await end();
  }
}

/** Not paused, and without pods: the cheaper a step is, the more the runbook's own cost shows. */
async function putApps({ cluster }: TestEnv, count: number): Promise<void> {
  const image = "registry.acme.example/shop/web:v1";
  for (const name of appsOf(count)) {
    const { generation } = cluster.objects.put(deployment({ namespace: "shop", name, image, replicas: 0 })).metadata;
    // One by one: the controllers share this thread with Slack, whose socket must be answered.
    while (Number(at(cluster.objects.get(shop(name)), "status", "observedGeneration") ?? 0) < Number(generation))
      await sleep(1);
  }
}

async function botIn({ slack, configFile }: TestEnv): Promise<Part> {
  const { apiUrl, botToken, appToken } = slack;
  const detail: ReplicaOptions = { configFile, apiUrl, botToken, appToken, databaseUrl: null, paced: false };
  const bot = await startPart("replica.ts", { detail });
  await slack.waitForConnections(1);
  return bot;
}

async function compared(testEnv: TestEnv, bot: Part, steps: number) {
  const costOf = async (work: typeof byRunbook) => {
    await putApps(testEnv, steps);
    const calls = runningTally(() => testEnv.cluster.requests(), clusterKind);
    const usedSoFar = async () => ({
      cpuMs: (await bot.usage()).cpuMicros / 1_000,
      statements: Number(await bot.ask("statements")),
      clusterCalls: totalOf(calls()),
    });
    const before = await usedSoFar();
    // A long run makes more calls than the cluster's log keeps.
    const counting = setInterval(calls, 5_000).unref();
    await work(testEnv, steps);
    await waitUntilAllSent(testEnv);
    clearInterval(counting);
    const after = await usedSoFar();
    for (const name of appsOf(steps))
      assert.equal(at(testEnv.cluster.objects.get(shop(name)), "spec", "paused"), true, name);
    const each = (what: keyof typeof before): number => (after[what] - before[what]) / steps;
    return { cpuMs: each("cpuMs"), statements: each("statements"), clusterCalls: each("clusterCalls") };
  };
  const { cpuMs: run, ...counts } = await costOf(byRunbook);
  const { cpuMs: typed } = await costOf(oneByOne);
  return { ...counts, steps, run, typed, ratio: run / typed };
}

/** Not by the command's answer: that gives up after a minute, which planning can take on a busy machine. */
async function cardFor({ slack }: TestEnv, steps: number) {
  await slack.as(ana).command("#general", "/ops", `run steps-${steps}`);
  return slack.waitForMessage(({ text }) => text.includes(`“steps-${steps}” waits to be approved`), timeoutMs);
}

async function byRunbook(testEnv: TestEnv, steps: number): Promise<void> {
  const card = await cardFor(testEnv, steps);
  await approve(testEnv, ben, card);
  const hasEnded = ({ text }: { text: string }) =>
    / (is done and verified|failed) /.test(text) && text.includes(idOf(card));
  const end = await testEnv.slack.waitForMessage(hasEnded, timeoutMs);
  assert.match(messageText(end), /All steps are done/);
}

async function oneByOne(testEnv: TestEnv, steps: number): Promise<void> {
  for (const name of appsOf(steps)) {
    const id = requestIn(await sendCommand(testEnv, ana, `pause shop/${name}`));
    await testEnv.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  }
}

/** Where it is not run, its card, form and audit line are held to Slack's limits all the same. */
async function showLongest(testEnv: TestEnv, apps: number): Promise<void> {
  await putApps(testEnv, apps);
  await testEnv.press(ben, await cardFor(testEnv, maxSteps), "open-approve");
  await testEnv.slack.waitForModal(ben);
  await waitUntilAllSent(testEnv);
}
