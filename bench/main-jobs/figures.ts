// Turns the times of the main jobs into figures with their aims.
import { atMost, type Figure } from "../figure.ts";
import { median, medianRatio } from "../statistics.ts";
import type { App } from "./app.ts";
import { type WayName, wayNames } from "./ways.ts";

export const readJobs = ["status", "logs", "diagnose"] as const;
const changeJobs = ["apply", "undo", "rollback", "grant"] as const;
export type ReadJob = (typeof readJobs)[number];
type Job = ReadJob | (typeof changeJobs)[number];

/** The samples of one job, size and way are in the order of their rounds. */
export interface Sample {
  readonly job: Job;
  readonly size: App["size"];
  readonly way: WayName | "kubectl";
  readonly tookMs: number;
  /** Of a change through the bot: the part of `tookMs` that follows the vote. */
  readonly afterVoteMs?: number;
}

const sizes = ["usual", "tenfold"] as const;

function aimOf(job: Job, way: WayName): number {
  if (changeJobs.some((change) => change === job)) return 1.5;
  return way === "terminal" ? 1 : 0.5;
}

export function toFigures(samples: readonly Sample[]): readonly Figure[] {
  return [...readJobs, ...changeJobs].flatMap((job) => {
    const ofJob = samples.filter((sample) => sample.job === job);
    const kubectl = sizes.map((size) => time(`${size}.kubectl`, timesOf(ofJob, size, "kubectl")));
    const figures = [...kubectl, ...wayNames.flatMap((way) => wayFigures(ofJob, way, aimOf(job, way)))];
    return [...figures, ...afterVoteFigures(ofJob)].map((one) => ({ ...one, name: `main-jobs.${job}.${one.name}` }));
  });
}

function wayFigures(samples: readonly Sample[], way: WayName, aim: number): readonly Figure[] {
  const bySize = sizes.flatMap((size) => {
    const times = timesOf(samples, size, way);
    const against = medianRatio(times, timesOf(samples, size, "kubectl"));
    return [time(`${size}.${way}`, times), ratio(`${size}.${way}.against-kubectl`, against, aim)];
  });
  const growth = median(timesOf(samples, "tenfold", way)) / median(timesOf(samples, "usual", way));
  return [...bySize, ratio(`${way}.growth`, growth, 12)];
}

/** All ways have their vote in Slack, so they share this figure. */
function afterVoteFigures(samples: readonly Sample[]): readonly Figure[] {
  return sizes.flatMap((size) => {
    const times = samples.filter((sample) => sample.size === size).flatMap(({ afterVoteMs }) => afterVoteMs ?? []);
    return times.length === 0 ? [] : [time(`${size}.after-vote`, times)];
  });
}

const timesOf = (samples: readonly Sample[], size: Sample["size"], way: Sample["way"]): readonly number[] =>
  samples.filter((sample) => sample.size === size && sample.way === way).map(({ tookMs }) => tookMs);

const time = (name: string, times: readonly number[]): Figure => ({ name, value: median(times), unit: "ms" });
const ratio = (name: string, value: number, aim: number): Figure => ({
  name,
  value,
  unit: "ratio",
  bound: atMost(aim),
});
