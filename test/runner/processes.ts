// Runs a group of test files in a few shared processes.
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runChild } from "./children.ts";
import { memoryFlags } from "./node-settings.ts";
import { checkAllRan, hasPassed, mergeResults, type Result, readResult, reporterFlags, withProblem } from "./result.ts";
import type { Group } from "./selection.ts";

export interface ProcessSettings {
  readonly scratch: string;
  /** Where the processes claim files; see claims.ts. */
  readonly claims: string;
  readonly env: NodeJS.ProcessEnv;
}

const testProgram = fileURLToPath(new URL("../support/test-process.ts", import.meta.url));

/** A process prints this before a failure that belongs to no test, such as an uncaught error. */
const problemMark = "✖ failing tests:";

/** Each file is run by the first process that comes to it, so that the processes end together. */
export async function runGroup({ files, processes }: Group, settings: ProcessSettings): Promise<Result> {
  const started = Array.from({ length: Math.min(processes, files.length) }, () => runProcess(files, settings));
  return checkAllRan(mergeResults(await Promise.all(started)), files);
}

async function runProcess(files: readonly string[], { scratch, claims, env }: ProcessSettings): Promise<Result> {
  const directory = mkdtempSync(join(scratch, "process-"));
  const report = join(directory, "report");
  const logFile = join(directory, "output");
  const args = [...memoryFlags, ...reporterFlags(report), testProgram, ...files];
  const exitCode = await runChild(process.execPath, args, { env: { ...env, TEST_CLAIMS: claims }, logFile });
  const output = readFileSync(logFile, "utf8").trimEnd();
  const result = readResult(report, files, exitCode);
  if (exitCode !== 0 && output.includes(problemMark)) return withProblem(result, output);
  if (hasPassed(result) || output === "") return result;
  return { ...result, failures: [...result.failures, `Output of the process that failed\n${output}`] };
}
