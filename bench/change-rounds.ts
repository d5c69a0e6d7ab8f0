// Measures rounds of the end-to-end load on an installation: what a change costs in time, and in counted work.
import { setTimeout as sleep } from "node:timers/promises";
import { databaseUse } from "./database-use.ts";
import type { Installation } from "./replicas.ts";
import type { Round, RoundResult } from "./support/change-load.ts";
import { jobsIn, statementKind, sumOf, type Tally, tallyOf, type Work } from "./support/work.ts";

/** For one change, and all replicas together. */
interface Costs {
  readonly cpuMs: number;
  readonly databaseCpuMs: number;
  /** Of the people, Slack and the cluster: not the bot's. */
  readonly otherCpuMs: number;
  readonly commits: number;
  readonly walBytes: number;
  readonly sizeBytes: number;
}

export interface TimedRound extends RoundResult, Costs {}

export async function timedRound(installation: Installation, round: Round): Promise<TimedRound> {
  const before = await usedBy(installation);
  const result = await installation.play(round);
  const after = await usedBy(installation);
  const each = (Object.keys(after) as (keyof Costs)[]).map((key) => [key, (after[key] - before[key]) / result.changes]);
  return { ...result, ...(Object.fromEntries(each) as Costs) };
}

async function usedBy({ world, cluster, replicas, databaseUrl }: Installation): Promise<Costs> {
  const { cpuMicros, ...database } = await databaseUse(databaseUrl);
  return {
    ...database,
    databaseCpuMs: cpuMicros / 1_000,
    cpuMs: replicas.reduce((sum, one) => sum + one.cpuMicros(), 0) / 1_000,
    otherCpuMs: ((await world.usage()).cpuMicros + (await cluster.usage()).cpuMicros) / 1_000,
  };
}

/** All that the bot did in the round, for one change. */
export async function countedRound(installation: Installation, round: Round): Promise<Work> {
  const before = await workSoFar(installation);
  const { changes } = await installation.play(round);
  return sumOf([1 / changes, await workSoFar(installation)], [-1 / changes, before]);
}

/** One change whose votes are seconds apart, without what the bot does in as long a time when nobody asks. */
export async function countedAlone(installation: Installation): Promise<Work> {
  const startedAt = performance.now();
  const work = await countedRound(installation, { lanes: 1, changesPerLane: 1, voteAfterMs: 3_000 });
  const tookMs = performance.now() - startedAt;
  const before = await workSoFar(installation);
  await sleep(tookMs);
  return sumOf([1, work], [-1, await workSoFar(installation)], [1, before]);
}

async function workSoFar({ world, cluster, proxy, databaseUrl }: Installation): Promise<Work> {
  if (proxy === null) throw new Error("this installation does not count");
  return {
    slack: (await world.ask("calls")) as Tally,
    statements: tallyOf(proxy.statements.map(statementKind)),
    writes: { "to the socket": proxy.writes() },
    cluster: (await cluster.ask("calls")) as Tally,
    jobs: await jobsIn(databaseUrl),
  };
}
