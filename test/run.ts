// The program behind `npm test` and `npm run test:full`. `--help` lists its arguments.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { getPriority } from "node:os";
import { join, resolve } from "node:path";
import { compilerEnv } from "../deploy/up-to-date.ts";
import { readArguments } from "./runner/arguments.ts";
import { type Check, planCheck } from "./runner/checks.ts";
import { runChild, stopChildrenOnExit } from "./runner/children.ts";
import { cpuSeconds, readCpu } from "./runner/claims.ts";
import { logFailures } from "./runner/failure-log.ts";
import { formatFailures, formatGroup, formatTotal, print } from "./runner/format.ts";
import { planRun, usage } from "./runner/plan.ts";
import { type ProcessSettings, runGroup } from "./runner/processes.ts";
import { emptyResult, hasPassed, mergeResults, type Result, withProblem } from "./runner/result.ts";
import { childEnvironment, formatFlaky, retryFailedFiles } from "./runner/retry.ts";
import { groupFiles } from "./runner/selection.ts";
import { makeScratch } from "./support/scratch.ts";

function makeSettings(): ProcessSettings {
  const scratch = makeScratch();
  // Also after a signal: it may be in memory.
  process.on("exit", () => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 }));
  const cache = process.env.NODE_COMPILE_CACHE;
  const env: NodeJS.ProcessEnv = {
    ...childEnvironment(process.env),
    TMPDIR: scratch,
    // Absolute, so that programs started in other directories find it.
    NODE_COMPILE_CACHE: cache === undefined ? undefined : resolve(cache),
  };
  return { scratch, claims: mkdtempSync(join(scratch, "claims-")), env };
}

async function runCheck({ command }: Check, { scratch, env }: ProcessSettings): Promise<Result> {
  const [program, ...args] = command;
  if (program === undefined) return emptyResult;

  const logFile = join(scratch, `${program}.log`);
  // At a lower priority, the checks fill the time in which the tests wait.
  const options = { env: { ...env, ...compilerEnv }, logFile, niceness: Math.min(getPriority() + 3, 19) };
  const exitCode = await runChild(join("node_modules", ".bin", program), args, options);
  if (exitCode === 0) return emptyResult;
  return withProblem(emptyResult, `${program}, exit code ${exitCode}\n${readFileSync(logFile, "utf8").trimEnd()}`);
}

/** Each file in a new process, with nothing beside it. */
async function runAlone(files: readonly string[], settings: ProcessSettings): Promise<Result> {
  const claims = mkdtempSync(join(settings.scratch, "claims-"));
  const results: Result[] = [];
  for (const file of files)
    results.push(await runGroup({ name: file, files: [file], processes: 1 }, { ...settings, claims }));
  return mergeResults(results);
}

async function printWhenDone(name: string, running: Promise<Result>): Promise<Result> {
  const result = await running;
  print(formatGroup(name, result, process.uptime()));
  return result;
}

function printCosts(files: readonly string[], claims: string): void {
  const costs = files.map((file) => ({ file, seconds: readCpu(claims, file) }));
  for (const { file, seconds } of costs.toSorted((a, b) => a.seconds - b.seconds))
    print(`${seconds.toFixed(2).padStart(7)} ${file}`);
}

const plan = readArguments(planRun, usage);
stopChildrenOnExit();
const settings = makeSettings();
const checks = plan.checks.map((kind) => planCheck(kind));
const results = await Promise.all([
  ...checks.map((check) => printWhenDone(check.name, runCheck(check, settings))),
  ...groupFiles(plan.files).map((group) => printWhenDone(group.name, runGroup(group, settings))),
]);
if (plan.showsCosts) printCosts(plan.files, settings.claims);
const first = mergeResults(results);
print(formatFailures(first));
logFailures(first, process.env);
const { result, flakyFiles } = await retryFailedFiles(first, (files) => runAlone(files, settings), process.env);
print(plan.note);
const cpu = process.platform === "linux" ? ` (${cpuSeconds().toFixed(0)} s of CPU)` : "";
print(formatTotal(result, `${process.uptime().toFixed(0)} s${cpu}`));
print(formatFlaky(flakyFiles));
process.exitCode = hasPassed(result) ? 0 : 1;
