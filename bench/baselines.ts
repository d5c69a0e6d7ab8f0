// Names the past releases that the benchmarks run beside today's program, and what it may cost against them.
import { atMost, type Figure } from "./figure.ts";
import { medianRatio } from "./statistics.ts";

/** Its figures are named `release` or `released`. */
export const earlyRelease = "886f920";

/** Version 0.2.0. Its figures are named `baseline`. */
export const baselineRelease = "868c6e6";

/** Version 0.3.0. */
export const lastRelease = "3770f88";

/** Takes the costs of rounds that alternated in one run. */
export function againstBaseline(name: string, ours: readonly number[], baseline: readonly number[]): Figure {
  return { name, value: medianRatio(ours, baseline), unit: "ratio", bound: atMost(1.1), decides: true };
}
