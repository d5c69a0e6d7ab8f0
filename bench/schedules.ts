// Measures the cost of 10,000 schedules that are not due, against 1,000 and none.
// It covers start-up, an idle bot, a command and job polling.
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Store, Tx } from "../src/core/ports/store.ts";
import { defaultFeederTimes } from "../src/jobs/feeder.ts";
import { jobPoolOf, poolKinds } from "../src/jobs/pools.ts";
import { reached } from "../test/postgres/fresh.ts";
import { startServer } from "../test/postgres/server.ts";
import type { BenchOptions } from "./benchmark.ts";
import { packageBot } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { ended } from "./sample-request.ts";
import { signedCommand } from "./signed-command.ts";
import { median, medianRatio } from "./statistics.ts";
import { openBenchStore, storeOptions } from "./support/dispatch.ts";
import { type Part, startPart } from "./support/start-part.ts";
import type { WorldFacts } from "./support/world.ts";
import { inTemporaryDirectory } from "./temporary.ts";

const sizes = [0, 1_000, 10_000];
const atOnce = 500;
const commands = 100;
const dayMs = 86_400_000;

/** A value for each of the sizes. */
type Round = readonly number[];

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  // Packaging takes longer than all of a quick measurement.
  const from = quick ? {} : { packagedIn: await packageBot() };
  const parts = await Promise.all(sizes.map(() => startPart("world.ts")));
  const worlds = parts.map(({ ready }) => ready as unknown as WorldFacts);
  const rounds = { start: [] as Round[], idle: [] as Round[], command: [] as Round[] };
  try {
    for (const [index, { configFile }] of worlds.entries()) {
      const store = await openBenchStore(join(dirname(configFile), "data"));
      await fill(store, sizes[index] ?? 0).finally(() => store.close());
    }
    for (let round = 0; round < (quick ? 1 : 5); round += 1) {
      // All three at once: what disturbs the machine disturbs each.
      const bots = await Promise.all(worlds.map((detail) => startPart("bot.ts", { detail, ...from })));
      const ask = () => Promise.all(worlds.map((world, index) => askStatus(world, String(bots[index]?.ready.url))));
      const seconds = quick ? 5 : 15;
      rounds.start.push(await cpuMsOf(bots));
      await ask();
      rounds.command.push(await cpuMsEach(bots, commands, ask));
      // What the commands left to compile and collect is not the cost of waiting.
      if (!quick) await sleep(15_000);
      rounds.idle.push(await cpuMsEach(bots, seconds, () => sleep(seconds * 1_000)));
      await Promise.all(bots.map((bot) => bot.stop()));
    }
  } finally {
    for (const part of parts) await part.stop();
  }
  return [
    ...figuresOf("start", "ms", rounds.start),
    ...figuresOf("idle", "ms/s", rounds.idle),
    ...figuresOf("command", "ms", rounds.command),
    ...(quick ? [] : await inTemporaryDirectory(looks)),
  ];
}

const column = (at: number, rounds: readonly Round[]) => rounds.map((round) => round[at] ?? Number.NaN);
const ratioTo = (at: number, rounds: readonly Round[]) => medianRatio(column(2, rounds), column(at, rounds));

function figuresOf(what: string, unit: string, rounds: readonly Round[]): readonly Figure[] {
  return [
    { name: `schedules.${what}.cpu`, value: median(column(2, rounds)), unit },
    {
      name: `schedules.${what}.against-none`,
      value: ratioTo(0, rounds),
      unit: "ratio",
      bound: atMost(1.25),
      decides: true,
    },
    { name: `schedules.${what}.against-a-tenth`, value: ratioTo(1, rounds), unit: "ratio", bound: atMost(1.25) },
  ];
}

const cpuMsOf = (bots: readonly Part[]): Promise<Round> =>
  Promise.all(bots.map(async (bot) => (await bot.usage()).cpuMicros / 1_000));

async function cpuMsEach(bots: readonly Part[], count: number, work: () => Promise<unknown>): Promise<Round> {
  const before = await cpuMsOf(bots);
  await work();
  return (await cpuMsOf(bots)).map((ms, index) => (ms - (before[index] ?? 0)) / count);
}

async function askStatus(world: WorldFacts, url: string): Promise<void> {
  const answers: string[] = [];
  for (let index = 0; index < commands; index += 1)
    answers.push(await (await fetch(url, { method: "POST", ...signedCommand(world, "status", index) })).text());
  // One that takes long is not carried by its acknowledgement.
  assert.ok(answers.filter((one) => one.includes("checkout")).length > commands / 2, answers.at(-1));
}

/** The two queries that come every five seconds and could meet a schedule's job: the queue feeder's, and the health check's. */
async function looks(directory: string): Promise<readonly Figure[]> {
  const server = await startServer(process.env);
  try {
    const postgres = await (await reached(server.url)).open({ ...storeOptions(), directory: join(directory, "keys") });
    const embedded = await openBenchStore(join(directory, "data"));
    return [...(await looksOn("embedded", embedded)), ...(await looksOn("postgres", postgres))];
  } finally {
    await server.stop();
  }
}

async function looksOn(on: string, store: Store): Promise<readonly Figure[]> {
  const soon = { kinds: poolKinds(jobPoolOf("schedule")), by: Date.now() + defaultFeederTimes.horizonMs, limit: 1_000 };
  const queries = {
    feeder: async () => assert.deepEqual(await store.jobs.listDue(soon), []),
    health: async () => assert.equal((await store.jobs.counts(Date.now())).due, 0),
  };
  const figures: Figure[] = [];
  for (const size of sizes) {
    await fill(store, size);
    for (const [what, query] of Object.entries(queries))
      figures.push({ name: `schedules.${on}.${what}.${size}`, value: await medianMs(query), unit: "ms" });
  }
  await store.close();
  return figures;
}

async function medianMs(work: () => Promise<void>): Promise<number> {
  const took: number[] = [];
  while (took.length < 500) {
    const began = performance.now();
    await work();
    took.push(performance.now() - began);
  }
  return median(took);
}

async function fill(store: Store, size: number): Promise<void> {
  for (let from = await store.schedules.countActive(); from < size; from += atOnce)
    await store.transact(async (tx) => {
      for (let index = from; index < from + atOnce; index += 1) await putSchedule(tx, index);
    });
}

/** The rows that an approved schedule leaves: an ended request, itself and its job. */
async function putSchedule(tx: Tx, index: number): Promise<void> {
  const request = ended(index);
  const { id, requester, askedIn } = request;
  const command = `scale shop/app-${index} 2`;
  const nextAt = Date.now() + dayMs - index * 1_000;
  await tx.requests.insert(request);
  await tx.schedules.put({
    id,
    requester,
    command,
    title: command,
    channelId: askedIn.channelId,
    missed: "skip",
    except: null,
    nextAt,
    endsAt: nextAt + 30 * dayMs,
    count: 0,
    timing: { cron: "0 2 * * *", zone: "UTC", backAtMinute: null, words: "daily at 02:00 UTC" },
  });
  await tx.jobs.put({ id: `schedule:${id}`, kind: "schedule", request: id, dueAt: nextAt });
}
