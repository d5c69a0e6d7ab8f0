// Runs each of the chosen benchmarks once, and decides what fails the run.
import type { Benchmark, BenchOptions } from "./benchmark.ts";
import { type Figure, formatFigure, isMet } from "./figure.ts";

export interface Outcome {
  readonly figures: readonly Figure[];
  /** Why a benchmark ended without its figures: what it measures did not work. */
  readonly fault: string | null;
}

export interface Runner {
  run(name: string, pace: BenchOptions): Promise<Outcome>;
  print(line: string): void;
}

/** Nothing is measured again because it missed: the best of several tries says nothing about a bound. */
export async function runAll(chosen: readonly Benchmark[], pace: BenchOptions, { run, print }: Runner) {
  const figures: Figure[] = [];
  const failures: string[] = [];
  for (const benchmark of chosen) {
    print(`# ${benchmark.name}: ${benchmark.summary}`);
    const outcome = await run(benchmark.name, pace);
    for (const figure of outcome.figures) print(formatFigure(figure));
    if (outcome.fault !== null) print(`# ${benchmark.name} broke off: ${outcome.fault}`);
    figures.push(...outcome.figures);
    failures.push(...failuresOf(benchmark, outcome, pace));
  }
  return { figures, failures };
}

function failuresOf({ name, guards = [] }: Benchmark, { figures, fault }: Outcome, pace: BenchOptions): string[] {
  if (fault !== null) return [`${name}: ${fault}`];
  const absent = guards.filter((guard) => !figures.some((figure) => figure.name === guard));
  const decides = (figure: Figure): boolean =>
    guards.includes(figure.name) || (pace.guards !== true && figure.decides === true);
  return [
    ...absent.map((guard) => `${guard} was not measured`),
    ...figures.filter((figure) => decides(figure) && !isMet(figure)).map(formatFigure),
  ];
}
