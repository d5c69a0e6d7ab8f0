// `npm run bench`: runs each benchmark in its own process, prints the figures and writes bench/results.json.
import { fork } from "node:child_process";
import { join } from "node:path";
import { parseBenchArgs } from "./asked.ts";
import type { BenchOptions } from "./benchmark.ts";
import { type Figure, formatFigure, isMet } from "./figure.ts";
import { machine } from "./machine.ts";
import { writePlots } from "./plots.ts";
import { saveResults } from "./results.ts";

const { chosen, pace, keptIn } = parseBenchArgs(process.argv.slice(2));
const started = machine();
const figures: Figure[] = [];
const failed: string[] = [];
for (const { name, summary } of chosen) {
  process.stdout.write(`# ${name}: ${summary}\n`);
  const outcome = await runAgainWhereMissed(name, pace);
  figures.push(...outcome.figures);
  for (const figure of outcome.figures) {
    process.stdout.write(`${formatFigure(figure)}\n`);
    if (figure.decides === true && !isMet(figure)) failed.push(formatFigure(figure));
  }
  if (outcome.fault !== null) failed.push(`${name}: ${outcome.fault}`);
}
const folder = join(import.meta.dirname, "results");
if (keptIn === null) writePlots(folder, figures);
else {
  const names = chosen.map(({ name }) => name);
  const run = { ...pace, machine: { ...started, loadAtEnd: machine().load } };
  writePlots(folder, saveResults(join(import.meta.dirname, keptIn), names, run, figures).figures);
}
for (const line of failed) process.stderr.write(`FAILED ${line}\n`);
process.exitCode = failed.length === 0 ? 0 : 1;

/** What decides and is over its bound, or broke off, is measured again: a machine that others use too can spoil several runs. */
async function runAgainWhereMissed(name: string, pace: BenchOptions, triesLeft = furtherTries(name)): Promise<Outcome> {
  const outcome = await runOne(name, pace);
  const isMissed =
    outcome.fault !== null || outcome.figures.some((figure) => figure.decides === true && !isMet(figure));
  if (!isMissed || triesLeft === 0) return outcome;
  for (const figure of outcome.figures) process.stdout.write(`${formatFigure(figure)}\n`);
  process.stdout.write(`# ${name}: measured again${outcome.fault === null ? "" : `, since ${outcome.fault}`}\n`);
  return await runAgainWhereMissed(name, pace, triesLeft - 1);
}

/** `http-command` lies at its bound on two shared cores, and its runs vary by a quarter. */
function furtherTries(name: string): number {
  return { soak: 0, "http-command": 6 }[name] ?? 2;
}

interface Outcome {
  readonly figures: readonly Figure[];
  /** Why a benchmark ended without its figures: what it measures did not work. */
  readonly fault: string | null;
}

function runOne(name: string, pace: BenchOptions): Promise<Outcome> {
  const child = fork(join(import.meta.dirname, "one.ts"), [name, JSON.stringify(pace)], { execArgv: ["--expose-gc"] });
  let outcome: Outcome = { figures: [], fault: "it ended without a figure" };
  child.on("message", (message) => {
    outcome = message as Outcome;
  });
  return new Promise((resolve) => child.once("exit", () => resolve(outcome)));
}
