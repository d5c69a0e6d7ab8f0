// Measures the CPU of a bot with 200 watches on 5,000 pods: idle, and for each changed pod, against none and against a tenth.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import type { BigClusterOptions } from "./support/big-cluster.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { type Started, startProgram } from "./support/started-program.ts";
import type { WorldFacts, WorldOptions } from "./support/world.ts";
import { inTemporaryDirectory } from "./temporary.ts";

/** A team has 250 pods. In the last one, a workload crashes all the time. */
const cases = [
  { teams: 20, watches: 200 },
  { teams: 20, watches: 0 },
  { teams: 2, watches: 20 },
] as const;
const changesPerSecond = 20;

/** A value for each of the cases. */
type Round = readonly number[];

export function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const command = [process.execPath, await builtProgram(), "start"];
    const parts: Pick<Part, "stop">[] = [];
    const kept = <T extends Pick<Part, "stop">>(part: T): T => {
      parts.unshift(part);
      return part;
    };
    const start: typeof startPart = (...asked) => startPart(...asked).then(kept);
    try {
      const kubeconfigOf = (teams: number): string => join(directory, `kubeconfig-${teams}`);
      const clusterOf = (teams: number): Promise<Part> =>
        start("big-cluster.ts", { detail: { kubeconfig: kubeconfigOf(teams), teams } satisfies BigClusterOptions });
      const clusters = await Promise.all([20, 2].map(clusterOf));
      const worlds = await Promise.all(
        cases.map(({ teams, watches }) => {
          const watched = Array.from(
            { length: watches },
            (_, index) => `team-${String(index % teams).padStart(2, "0")}`,
          );
          return start("world.ts", { detail: { kubeconfig: kubeconfigOf(teams), watched } satisfies WorldOptions });
        }),
      );
      // All three at once: what disturbs the machine disturbs each.
      const bots = await Promise.all(
        worlds.map(({ ready }) => startProgram(ready as unknown as WorldFacts, command).then(kept)),
      );
      await untilPosted(worlds);
      const seconds = quick ? 10 : 60;
      // What the start left to compile and collect is not the cost of waiting.
      await sleep(quick ? 5_000 : 30_000);
      const rounds = { idle: [] as Round[], change: [] as Round[] };
      for (let round = 0; round < (quick ? 1 : 3); round += 1)
        rounds.idle.push(await cpuMsEach(bots, seconds, () => sleep(seconds * 1_000)));
      for (let round = 0; round < (quick ? 1 : 3); round += 1)
        rounds.change.push(await cpuMsEach(bots, 5 * changesPerSecond, () => changePods(clusters, 5)));
      await untilPosted(worlds);
      return [...figuresOf("idle", "ms/s", rounds.idle), ...figuresOf("change", "ms", rounds.change)];
    } finally {
      for (const part of parts) await part.stop();
    }
  });
}

/** Each channel that watches the crashing workload has been told, once. */
async function untilPosted(worlds: readonly Part[]): Promise<void> {
  const expected = cases.map(({ teams, watches }) => watches / teams);
  const posted = () => Promise.all(worlds.map(async (world) => Number(await world.ask("postsToWatchers"))));
  for (let tries = 0; tries < 240 && (await posted()).some((count, at) => count < (expected[at] ?? 0)); tries += 1)
    await sleep(500);
  assert.deepEqual(await posted(), expected);
}

async function changePods(clusters: readonly Part[], seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1)
    await Promise.all([sleep(1_000), ...clusters.map((one) => one.ask("changePods", changesPerSecond))]);
}

const column = (at: number, rounds: readonly Round[]) => rounds.map((round) => round[at] ?? Number.NaN);
const ratioTo = (at: number, rounds: readonly Round[]) => medianRatio(column(0, rounds), column(at, rounds));

function figuresOf(what: string, unit: string, rounds: readonly Round[]): readonly Figure[] {
  return [
    { name: `watches.${what}.cpu`, value: median(column(0, rounds)), unit },
    { name: `watches.${what}.against-none`, value: ratioTo(1, rounds), unit: "ratio", bound: atMost(2), decides: true },
    { name: `watches.${what}.against-a-tenth`, value: ratioTo(2, rounds), unit: "ratio" },
  ];
}

async function cpuMsEach(bots: readonly Started[], count: number, work: () => Promise<unknown>): Promise<Round> {
  const cpuMs = () => Promise.all(bots.map((bot) => bot.ownCpuMs()));
  const before = await cpuMs();
  await work();
  return (await cpuMs()).map((ms, index) => (ms - (before[index] ?? 0)) / count);
}
