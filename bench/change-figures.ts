// Names the figures of the end-to-end benchmark, some with an aim.
import { join } from "node:path";
import type { TimedRound } from "./change-rounds.ts";
import { atMost, type Bound, type Figure } from "./figure.ts";
import { fsyncRate, hmacRate, parseRate } from "./physical.ts";
import { median, percentile } from "./statistics.ts";
import { totalsOf, type Work } from "./support/work.ts";

const aims: Readonly<Record<string, Bound>> = {
  "one.vote-p99": atMost(250),
  "one.statements": atMost(80),
  "one.socket-writes": atMost(60),
  "one.alone.slack-calls": atMost(21),
};

function figure(name: string, value: number, unit: string): Figure {
  const bound = aims[name];
  return { name: `end-to-end.${name}`, value, unit, ...(bound === undefined ? {} : { bound }) };
}

export function costFigures(name: string, rounds: readonly TimedRound[]): readonly Figure[] {
  const middle = (of: (round: TimedRound) => number): number => median(rounds.map(of));
  // Files grow, and commits are reported, in steps: a single round says little.
  const mean = (of: (round: TimedRound) => number): number =>
    rounds.reduce((sum, one) => sum + of(one), 0) / rounds.length;
  const voteMs = rounds.flatMap((one) => one.voteMs);
  const all: readonly (readonly [string, number, string])[] = [
    ["changes", middle((one) => one.changes / (one.tookMs / 1_000)), "changes/s"],
    ["vote-p50", percentile(voteMs, 0.5), "ms"],
    ["vote-p99", percentile(voteMs, 0.99), "ms"],
    ["change-p50", median(rounds.flatMap((one) => one.changeMs)), "ms"],
    ["cpu", middle((one) => one.cpuMs), "ms/change"],
    ["database-cpu", middle((one) => one.databaseCpuMs), "ms/change"],
    ["commits", mean((one) => one.commits), "commits/change"],
    ["wal", mean((one) => one.walBytes) / 1_000, "kB/change"],
    ["disk", mean((one) => one.sizeBytes) / 1_000, "kB/change"],
    ["others-cpu", middle((one) => one.otherCpuMs), "ms/change"],
  ];
  return all.map(([what, value, unit]) => figure(`${name}.${what}`, value, unit));
}

export function workFigures(name: string, work: Work): readonly Figure[] {
  const { slack, statements, writes, cluster } = totalsOf(work);
  return [
    figure(`${name}.slack-calls`, slack, "calls/change"),
    figure(`${name}.statements`, statements, "statements/change"),
    figure(`${name}.socket-writes`, writes, "writes/change"),
    figure(`${name}.cluster-calls`, cluster, "calls/change"),
  ];
}

/** Beside what the machine can, what Slack lets one app do: a form for each vote, at 100 a minute (tier 4). */
export function limitFigures(directory: string): readonly Figure[] {
  return [
    figure("limit.fsync", fsyncRate(join(directory, "fsync")), "1/s"),
    figure("limit.hmac", hmacRate(), "1/s"),
    figure("limit.json-parse", parseRate(), "1/s"),
    figure("limit.slack-forms", 100 / 60 / 2, "changes/s"),
  ];
}
