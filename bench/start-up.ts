// Measures the shipped program's start and idle memory, against bare Bolt and against a past release.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { programOf } from "../test/released/program.ts";
import { releaseIn } from "../test/released/releases.ts";
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram, compileBench } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { openLoop } from "./open-loop.ts";
import { signedCommand } from "./signed-command.ts";
import { median, medianRatio } from "./statistics.ts";
import { startPart } from "./support/start-part.ts";
import { type Started, startProgram } from "./support/started-program.ts";
import type { WorldFacts } from "./support/world.ts";

const idleMs = 4_000;
const release = "886f920";

type Starts = Readonly<Record<"bolt" | "countersign" | "uncached" | "released" | "npm", () => Promise<Started>>>;

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const program = await builtProgram();
  // Only bare Bolt runs from there, and only times are compared with it.
  const ofBolt = guards ? {} : { compiledIn: await compileBench() };
  const cleanUps: (() => unknown)[] = [];
  const released = await programOf({ after: (cleanUp) => void cleanUps.push(cleanUp) }, releaseIn(release));
  // A world for each: a release refuses a store that a later one has migrated.
  const worlds = await Promise.all([startPart("world.ts"), startPart("world.ts")]);
  const [world, oldWorld] = worlds.map(({ ready }) => ready) as unknown as readonly [WorldFacts, WorldFacts];
  const start = [process.execPath, program, "start"];
  const starts: Starts = {
    bolt: () => answered(world, startPart("bare-bolt.ts", { detail: world, ...ofBolt })),
    countersign: () => answered(world, startProgram(world, start)),
    uncached: () => answered(world, startProgram(world, start, { NODE_DISABLE_COMPILE_CACHE: "1" })),
    released: () => answered(oldWorld, startProgram(oldWorld, [process.execPath, released, "start"])),
    npm: () =>
      answered(world, startProgram(world, ["npm", "--prefix", join(import.meta.dirname, ".."), "start", "--"])),
  };
  try {
    // The first start reads everything from the disk, makes the store, and fills the compile cache.
    for (const name of ["countersign", "released"] as const) await (await starts[name]()).stop();
    const times = guards ? [] : await firstAcks(starts, quick ? 3 : 10);
    return [...times, ...(await idleMemory(starts, quick ? 1 : 3))];
  } finally {
    await Promise.all([...worlds.map((one) => one.stop()), ...cleanUps.map((cleanUp) => cleanUp())]);
  }
}

/** Resolves when the process has answered its first command. */
async function answered(world: WorldFacts, starting: Promise<Started>): Promise<Started> {
  const started = await starting;
  const { errors } = await openLoop({
    url: String(started.ready.url),
    perSecond: 1,
    commands: [signedCommand(world, "help", 0)],
    wrong: (status) => (status === 200 ? null : `HTTP ${status}`),
  });
  if (errors.length === 0) return started;
  await started.stop();
  throw new Error(errors[0]);
}

async function firstAcks(starts: Starts, rounds: number): Promise<readonly Figure[]> {
  const names = ["bolt", "countersign", "uncached", "released"] as const;
  const lists = (): Record<(typeof names)[number], number[]> => ({
    bolt: [],
    countersign: [],
    uncached: [],
    released: [],
  });
  const [ms, cpu] = [lists(), lists()];
  // Its first start reads it from the disk.
  await (await starts.bolt()).stop();
  for (let round = 0; round < rounds; round += 1)
    for (const name of names) {
      const startedAt = performance.now();
      const started = await starts[name]();
      ms[name].push(performance.now() - startedAt);
      cpu[name].push((await started.usage()).cpuMicros);
      await started.stop();
    }
  const ratio = (name: string, ours: readonly number[], theirs: readonly number[]): Figure => ({
    name: `start-up.${name}`,
    value: medianRatio(ours, theirs),
    unit: "ratio",
  });
  return [
    ...names.map((name) => ({ name: `start-up.first-ack.${name}`, value: median(ms[name]), unit: "ms" })),
    { ...ratio("first-ack.against-bolt", ms.countersign, ms.bolt), bound: atMost(2.3) },
    // The same ratio: 2.3 is the aim, and more than this fails the run.
    { ...ratio("first-ack.limit-against-bolt", ms.countersign, ms.bolt), bound: atMost(2.6), decides: true },
    ratio("first-ack.uncached-against-bolt", ms.uncached, ms.bolt),
    ratio("first-ack.released-against-bolt", ms.released, ms.bolt),
    { ...ratio("cpu.against-released", cpu.countersign, cpu.released), bound: atMost(1.3), decides: true },
  ];
}

async function idleMemory(starts: Starts, rounds: number): Promise<readonly Figure[]> {
  const names = ["countersign", "npm", "released"] as const;
  const mb: Record<(typeof names)[number], number[]> = { countersign: [], npm: [], released: [] };
  for (let round = 0; round < rounds; round += 1)
    for (const name of names) {
      const started = await starts[name]();
      await sleep(idleMs);
      mb[name].push((await started.usage()).rssBytes / 1_000_000);
      await started.stop();
    }
  const guard = { unit: "ratio", bound: atMost(0.9), decides: true };
  return [
    { name: "start-up.idle-memory.countersign", value: median(mb.countersign), unit: "MB", bound: atMost(175) },
    { name: "start-up.idle-memory.npm-start", value: median(mb.npm), unit: "MB", bound: atMost(175) },
    { name: "start-up.idle-memory.released", value: median(mb.released), unit: "MB" },
    { name: "start-up.idle-memory.against-released", value: medianRatio(mb.countersign, mb.released), ...guard },
    { name: "start-up.idle-memory.npm-start-against-released", value: medianRatio(mb.npm, mb.released), ...guard },
  ];
}
