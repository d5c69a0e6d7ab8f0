// The program behind `npm run test:real` and the other tiers: node test/run-tier.ts TIER [--shard I/N] [FILE...]
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installOldestKubernetes } from "./cluster/oldest.ts";
import { installNewestPostgres } from "./postgres/newest.ts";
import { readArguments } from "./runner/arguments.ts";
import { runChild, stopChildrenOnExit } from "./runner/children.ts";
import { logFailures } from "./runner/failure-log.ts";
import { formatFailures, formatTotal, print } from "./runner/format.ts";
import { compileCache, memoryFlags } from "./runner/node-settings.ts";
import { checkAllRan, hasPassed, mergeResults, type Result, readResult, reporterFlags } from "./runner/result.ts";
import { childEnvironment, formatFlaky, retryFailedFiles } from "./runner/retry.ts";
import { planTierRun, tierUsage } from "./runner/tier-plan.ts";
import { type Tier, tierFlags } from "./runner/tiers.ts";

/** Each call has a global set-up of its own, so a retry does not meet what the first try left on the servers. */
async function runFiles(tier: Tier, files: readonly string[], scratch: string): Promise<Result> {
  const report = join(mkdtempSync(join(scratch, "try-")), "report");
  const reporters = ["--test-reporter=spec", "--test-reporter-destination=stdout", ...reporterFlags(report)];
  const args = [...memoryFlags, "--test", ...tierFlags(tier), ...reporters, ...files];
  const env = { ...childEnvironment(process.env), ...(!tier.runsOnlyPackage && compileCache) };
  const exitCode = await runChild(process.execPath, args, { env });
  // Node has printed the failures.
  return { ...checkAllRan(readResult(report, files, exitCode), files), failures: [] };
}

async function runTier(tier: Tier, files: readonly string[], scratch: string): Promise<Result> {
  const { globalSetup: _, ...withoutSetup } = tier;
  const own = files.filter((file) => tier.withOwnServers?.includes(file));
  const sharing = files.filter((file) => !own.includes(file));
  return mergeResults([
    ...(sharing.length === 0 ? [] : [await runFiles(tier, sharing, scratch)]),
    ...(own.length === 0 ? [] : [await runFiles(withoutSetup, own, scratch)]),
  ]);
}

const { tier, files, isNewest, isOldest } = readArguments(planTierRun, tierUsage(process.argv[2] ?? "TIER"));
if (isNewest) process.env.PG_BIN = await installNewestPostgres();
if (isOldest) Object.assign(process.env, await installOldestKubernetes(process.env));
stopChildrenOnExit();
const scratch = mkdtempSync(join(tmpdir(), "countersign-tier-"));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
const first = await runTier(tier, files, scratch);
print(formatFailures(first));
logFailures(first, process.env);
const { result, flakyFiles } = await retryFailedFiles(first, (failed) => runTier(tier, failed, scratch), process.env);
print(formatTotal(result, `${process.uptime().toFixed(0)} s`));
print(formatFlaky(flakyFiles));
process.exitCode = hasPassed(result) ? 0 : 1;
