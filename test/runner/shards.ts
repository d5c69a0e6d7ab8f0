// Runs a group of test files in a few shared processes, the shards.
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runChild } from "./children.ts";
import { memoryFlags } from "./node-settings.ts";
import { checkAllRan, hasPassed, mergeResults, type Result, readResult, reporterFlags, withProblem } from "./result.ts";
import type { Group } from "./selection.ts";

export interface ShardSettings {
  readonly scratch: string;
  /** Where the shards claim files; see claims.ts. */
  readonly claims: string;
  readonly env: NodeJS.ProcessEnv;
}

const shardProgram = fileURLToPath(new URL("../support/shard.ts", import.meta.url));

/** A shard prints this before a failure that belongs to no test, such as an uncaught error. */
const problemMark = "✖ failing tests:";

/** Each file is run by the first shard that comes to it, so that the shards end together. */
export async function runShards({ files, shards }: Group, settings: ShardSettings): Promise<Result> {
  const started = Array.from({ length: Math.min(shards, files.length) }, () => runShard(files, settings));
  return checkAllRan(mergeResults(await Promise.all(started)), files);
}

async function runShard(files: readonly string[], { scratch, claims, env }: ShardSettings): Promise<Result> {
  const directory = mkdtempSync(join(scratch, "shard-"));
  const report = join(directory, "report");
  const logFile = join(directory, "output");
  const args = [...memoryFlags, ...reporterFlags(report), shardProgram, ...files];
  const exitCode = await runChild(process.execPath, args, { env: { ...env, TEST_CLAIMS: claims }, logFile });
  const output = readFileSync(logFile, "utf8").trimEnd();
  const result = readResult(report, files, exitCode);
  if (exitCode !== 0 && output.includes(problemMark)) return withProblem(result, output);
  if (hasPassed(result) || output === "") return result;
  return { ...result, failures: [...result.failures, `Output of the process that failed\n${output}`] };
}
