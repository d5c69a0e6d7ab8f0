// Measures the CPU of the start, a `status` and a change, and idle memory, against the last release, so that none grows unnoticed.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { programOf } from "../test/released/program.ts";
import { previousRelease } from "../test/released/releases.ts";
import type { BenchOptions } from "./benchmark.ts";
import { timedRound } from "./change-rounds.ts";
import { builtProgram } from "./compile.ts";
import { shapeOf, warmedInstallation } from "./end-to-end.ts";
import { atMost, type Figure } from "./figure.ts";
import { withoutSlackRates } from "./shipped.ts";
import { idleMs, type Start, startOf } from "./start-up.ts";
import { median, medianRatio } from "./statistics.ts";
import { playInTurns, type Receiver, startBot, warmUp } from "./status-load.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

/** Something of today's program, and the same of the release. */
interface Both<T> {
  readonly ours: T;
  readonly theirs: T;
}

const statusesPerSecond = 200;

export function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  return withTeardown(async (t) => {
    const programs = { ours: await builtProgram(), theirs: await programOf(t, previousRelease) };

    const start = await costOfStarts(programs, quick ? 3 : 10);
    const pairs = quick ? 1 : 4;
    const statuses = await inPairs(pairs, () => cpuOfStatus(programs, quick));
    const changes = await inPairs(pairs, (isOursFirst) => cpuOfChanges(programs, quick, isOursFirst));
    const early = pool(statuses.map((status) => status.early));

    return [
      ...figuresOf("start", start.cpuMs, 1.05),
      ...memoryFigures(start.idleMb),
      ...figuresOf("status", pool(statuses.map(({ warm }) => warm)), 1.1),
      { name: "last-release.status.early.against", value: medianRatio(early.ours, early.theirs), unit: "ratio" },
      ...figuresOf("change", pool(changes), 1.05),
    ];
  });
}

function figuresOf(subject: string, { ours, theirs }: Both<readonly number[]>, maxRatio: number): readonly Figure[] {
  const name = `last-release.${subject}`;
  return [
    { name: `${name}.cpu`, value: median(ours), unit: "ms" },
    { name: `${name}.cpu-of-release`, value: median(theirs), unit: "ms" },
    {
      name: `${name}.against`,
      value: medianRatio(ours, theirs),
      unit: "ratio",
      bound: atMost(maxRatio),
      decides: true,
    },
  ];
}

function memoryFigures({ ours, theirs }: Both<readonly number[]>): readonly Figure[] {
  const name = "last-release.idle-memory";
  return [
    { name: `${name}.countersign`, value: median(ours), unit: "MB" },
    { name: `${name}.of-release`, value: median(theirs), unit: "MB" },
    { name: `${name}.against`, value: medianRatio(ours, theirs), unit: "ratio", bound: atMost(1.05), decides: true },
  ];
}

type StartCost<T> = Readonly<Record<"cpuMs" | "idleMb", T>>;

function costOfStarts(programs: Both<string>, rounds: number): Promise<StartCost<Both<number[]>>> {
  return withTeardown(async (t) => {
    const starts = { ours: await startOf(t, programs.ours), theirs: await startOf(t, programs.theirs) };

    // The first start reads everything from the disk, makes the store, and fills the compile cache.
    await costOfStart(starts.ours);
    await costOfStart(starts.theirs);

    const costs: StartCost<Both<number[]>> = { cpuMs: { ours: [], theirs: [] }, idleMb: { ours: [], theirs: [] } };
    for (let round = 0; round < rounds; round += 1)
      for (const side of ["ours", "theirs"] as const) {
        const { cpuMs, idleMb } = await costOfStart(starts[side]);
        costs.cpuMs[side].push(cpuMs);
        costs.idleMb[side].push(idleMb);
      }
    return costs;
  });
}

async function costOfStart(start: Start): Promise<StartCost<number>> {
  const started = await start();
  const { cpuMicros } = await started.usage();
  await sleep(idleMs);
  const { rssBytes } = await started.usage();
  await started.stop();
  return { cpuMs: cpuMicros / 1_000, idleMb: rssBytes / 1_000_000 };
}

/** Two processes of one program differ by several percent, so the rounds of several pairs count. */
async function inPairs<T>(count: number, measurePair: (isOursFirst: boolean) => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  while (results.length < count) results.push(await measurePair(results.length % 2 === 0));
  return results;
}

function pool(pairs: readonly Both<readonly number[]>[]): Both<number[]> {
  return { ours: pairs.flatMap(({ ours }) => ours), theirs: pairs.flatMap(({ theirs }) => theirs) };
}

/** Both get their load at once, since the machine's speed changes by a fifth from one round to the next. */
function cpuOfStatus(programs: Both<string>, quick: boolean): Promise<Record<"early" | "warm", Both<number[]>>> {
  return withTeardown(async (t) => {
    const bots = {
      ours: await startBot(t, "ours", programs.ours),
      theirs: await startBot(t, "theirs", programs.theirs),
    };

    const cpuMsOf = async (bot: Receiver): Promise<number[]> => {
      const played = await playInTurns([bot], statusesPerSecond, quick);
      return (played.get(bot.name) ?? []).map(({ cpuMicros }) => cpuMicros / 1_000);
    };
    const playBoth = async (): Promise<Both<number[]>> => {
      // In turns, since two slow cores can't serve both at the rate of the warm-up.
      await warmUp([bots.ours, bots.theirs], quick);
      const [ours, theirs] = await Promise.all([cpuMsOf(bots.ours), cpuMsOf(bots.theirs)]);
      return { ours, theirs };
    };

    // V8 is still compiling the rarer parts of a `status` in the first rounds.
    const early = await playBoth();
    return { early, warm: await playBoth() };
  });
}

function cpuOfChanges(programs: Both<string>, quick: boolean, isOursFirst: boolean): Promise<Both<number[]>> {
  return inTemporaryDirectory((directory) =>
    withTeardown(async (t) => {
      const shape = shapeOf(quick);
      const order = isOursFirst ? (["ours", "theirs"] as const) : (["theirs", "ours"] as const);
      const sides = await Promise.all(
        order.map(async (side) => {
          const cli = withoutSlackRates(programs[side], join(directory, side));
          return { side, installation: await warmedInstallation(t, { ...shape, directory, cli }) };
        }),
      );

      const costs: Both<number[]> = { ours: [], theirs: [] };
      for (let round = 0; round < shape.rounds; round += 1)
        for (const { side, installation } of sides) {
          const { cpuMs, databaseCpuMs } = await timedRound(installation, shape);
          costs[side].push(cpuMs + databaseCpuMs);
        }
      return costs;
    }),
  );
}
