// The program behind `npm run test:real` and the other tiers: node test/run-tier.ts TIER [FILE...]
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { installNewestPostgres, isAboutSql } from "./postgres/newest.ts";
import { runChild, stopChildrenOnExit } from "./runner/children.ts";
import { logFailures } from "./runner/failure-log.ts";
import { formatFailures, formatTotal, print } from "./runner/format.ts";
import { compileCache, memoryFlags } from "./runner/node-settings.ts";
import { checkAllRan, hasPassed, mergeResults, type Result, readResult, reporterFlags } from "./runner/result.ts";
import { childEnvironment, formatFlaky, retryFailedFiles } from "./runner/retry.ts";
import { findTierFiles, type Tier, tierFlags, tiers } from "./runner/tiers.ts";

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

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

const [name = "", ...args] = process.argv.slice(2);
const isNewest = name === "postgres" && args[0] === "--newest";
const given = args.slice(isNewest ? 1 : 0);
const tier = tiers[name] ?? refuse(`There is no tier "${name}". The tiers are ${Object.keys(tiers).join(", ")}.`);
if (given.includes("--help")) {
  print(`npm run test:${name} [-- FILE...]   every file test/**/*.${name}.ts, or only the given ones`);
  process.exit(0);
}
const all = findTierFiles(name);
const byDefault = isNewest ? all.filter(isAboutSql) : all;
const files = given.length === 0 ? byDefault : given.map((file) => relative(".", file));
if (files.length === 0) refuse(`There is no file test/**/*.${name}.ts.`);
for (const file of files) if (!all.includes(file)) refuse(`${file} is not among the files test/**/*.${name}.ts.`);

if (isNewest) process.env.PG_BIN = await installNewestPostgres();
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
