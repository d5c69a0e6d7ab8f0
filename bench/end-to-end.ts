// Benchmarks whole changes on PostgreSQL, from request to verified result: the built program against release 886f920.
import { join } from "node:path";
import { programOf } from "../test/released/program.ts";
import { releaseIn } from "../test/released/releases.ts";
import { earlyRelease } from "./baselines.ts";
import type { BenchOptions } from "./benchmark.ts";
import { costFigures, limitFigures, workFigures } from "./change-figures.ts";
import { countedAlone, countedRound, type TimedRound, timedRound } from "./change-rounds.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { type Installation, type InstallationOptions, startInstallation } from "./replicas.ts";
import { withoutSlackRates } from "./shipped.ts";
import { median, medianRatio } from "./statistics.ts";
import { formatWork, type Work } from "./support/work.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

export interface Shape {
  /** So many changes are under way at once, each with three people of its own. */
  readonly lanes: number;
  /** Changes of each lane and replica before those that count: a process that runs for weeks is measured, and not its first seconds. */
  readonly warmUp: number;
  readonly rounds: number;
  readonly changesPerLane: number;
}

const usual: Shape = { lanes: 24, warmUp: 10, rounds: 5, changesPerLane: 5 };
const short: Shape = { lanes: 12, warmUp: 4, rounds: 3, changesPerLane: 2 };

export const shapeOf = (quick: boolean): Shape => (quick ? short : usual);

type Setting = Shape & InstallationOptions;

export function measure({ quick, profile }: BenchOptions, shape = shapeOf(quick)): Promise<readonly Figure[]> {
  return inTemporaryDirectory((directory) =>
    withTeardown(async (t) => {
      const setting = (cli: string, name: string): Setting => ({
        ...shape,
        directory,
        cli: withoutSlackRates(cli, join(directory, name)),
      });
      const ours = setting(await builtProgram(), "ours");
      if (profile !== undefined) return profiled(ours, profile);
      const theirs = setting(await programOf(t, releaseIn(earlyRelease)), earlyRelease);
      const { figures, cpuMs } = await compared(ours, theirs);
      if (quick) return figures;
      const two = await alone({ ...ours, replicas: 2 });
      const ratio = median(two.map((one) => one.cpuMs)) / cpuMs;
      return [
        ...figures,
        ...costFigures("two", two),
        { name: "end-to-end.cpu-two-against-one", value: ratio, unit: "ratio" },
        ...(await counted("one", ours)),
        ...(await counted("release", theirs)),
        ...limitFigures(directory),
      ];
    }),
  );
}

interface Side {
  readonly rounds: readonly TimedRound[];
  readonly peakMb: number;
}

/** Warms both programs up, and then gives them a round each in turn. */
export function alternatingRounds(ourSetting: Setting, theirSetting: Setting): Promise<{ ours: Side; theirs: Side }> {
  return withTeardown(async (t) => {
    const [one, other] = await Promise.all([startInstallation(t, ourSetting), startInstallation(t, theirSetting)]);
    await Promise.all([warm(one, ourSetting), warm(other, theirSetting)]);

    const ours: TimedRound[] = [];
    const theirs: TimedRound[] = [];
    for (let round = 0; round < ourSetting.rounds; round += 1) {
      ours.push(await timedRound(one, ourSetting));
      theirs.push(await timedRound(other, theirSetting));
    }

    const peakMb = ({ replicas }: Installation): number => (replicas[0]?.peakBytes() ?? 0) / 1_000_000;
    return { ours: { rounds: ours, peakMb: peakMb(one) }, theirs: { rounds: theirs, peakMb: peakMb(other) } };
  });
}

async function compared(ourSetting: Setting, theirSetting: Setting) {
  const { ours, theirs } = await alternatingRounds(ourSetting, theirSetting);

  const ratioOf = (of: (round: TimedRound) => number): number =>
    medianRatio(ours.rounds.map(of), theirs.rounds.map(of));
  const cpu = ratioOf(({ cpuMs, databaseCpuMs }) => cpuMs + databaseCpuMs);
  const rate = ratioOf(({ changes, tookMs }) => changes / tookMs);

  const figures: readonly Figure[] = [
    ...costFigures("one", ours.rounds),
    { name: "end-to-end.one.peak-memory", value: ours.peakMb, unit: "MB", bound: atMost(400) },
    ...costFigures("release", theirs.rounds),
    { name: "end-to-end.release.peak-memory", value: theirs.peakMb, unit: "MB" },
    { name: "end-to-end.cpu-against-release", value: cpu, unit: "ratio", bound: atMost(0.7), decides: true },
    { name: "end-to-end.changes-against-release", value: rate, unit: "ratio" },
  ];
  return { figures, cpuMs: median(ours.rounds.map(({ cpuMs }) => cpuMs)) };
}

const warm = (installation: Installation, { lanes, warmUp, replicas = 1 }: Setting) =>
  installation.play({ lanes, changesPerLane: warmUp * replicas });

function alone(setting: Setting): Promise<readonly TimedRound[]> {
  return withTeardown(async (t) => {
    const installation = await startInstallation(t, setting);
    await warm(installation, setting);
    const rounds: TimedRound[] = [];
    while (rounds.length < setting.rounds) rounds.push(await timedRound(installation, setting));
    return rounds;
  });
}

function counted(name: "one" | "release", setting: Setting): Promise<readonly Figure[]> {
  return withTeardown(async (t) => {
    const installation = await startInstallation(t, { ...setting, isCounted: true });
    await installation.play({ lanes: setting.lanes, changesPerLane: 1 });
    const work = new Map<string, Work>([[name, await countedRound(installation, setting)]]);
    // The release goes on with the jobs of earlier changes, which would count for the one alone.
    if (name === "one") work.set("one.alone", await countedAlone(installation));
    if (process.env.SHOW_WORK !== undefined)
      for (const [of, one] of work) process.stdout.write(`# ${of}\n${formatWork(one)}\n`);
    return [...work].flatMap(([of, one]) => workFigures(of, one));
  });
}

async function profiled(setting: Setting, folder: string): Promise<readonly Figure[]> {
  const env = { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${JSON.stringify(folder)}` };
  return costFigures("one", await alone({ ...setting, env }));
}
