// The number of runs of a property test: a part in `npm test`, and all of them with PROPERTY_RUNS=full.
import "./property-seed.ts";
export const isFullRun = process.env.PROPERTY_RUNS === "full";
export const runs = (full: number): number => (isFullRun ? full : Math.ceil(full / 5));

/** For a property whose single run takes a tenth of a second, or longer. */
export const fewRuns = (full: number): number => (isFullRun ? full : Math.ceil(full / 15));

/** For one story that is repeated for many cases: every fifth, or all of them in the full run. */
export const someOf = <T>(all: readonly T[]): readonly T[] => (isFullRun ? all : all.filter((_, at) => at % 5 === 0));
