// One test process: runs the given test files one after another, each as a suite.
// Files share a process so that the program is loaded once. This is no `--import`, which each thread of each bot would load again.
// To run files in one process in a given order: node test/support/shard.ts FILE...
import "./refusal-words.ts";
import "./property-seed.ts";
import { type AsyncHook, createHook } from "node:async_hooks";
import { flushCompileCache } from "node:module";
import { after, describe } from "node:test";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { claimFile, cpuSeconds, recordCpu } from "../runner/claims.ts";
import { keepThreads } from "./kept-threads.ts";

/** For what would wait for ever: it fails, and is named. */
const timeout = 600_000;

/** These are about how threads start, hang and end. */
const withOwnThreads = [
  "test/store/faults.test.ts",
  "test/app/server/operations.test.ts",
  "test/scenarios/operations.test.ts",
];

/** The hooks that are switched on meanwhile. */
function hooksOf(work: () => void): readonly AsyncHook[] {
  const all: AsyncHook = Object.getPrototypeOf(createHook({}));
  const { enable } = all;
  const hooks: AsyncHook[] = [];
  all.enable = function (this: AsyncHook) {
    hooks.push(this);
    return enable.call(this);
  };
  work();
  all.enable = enable;
  return hooks;
}

/**
 * From its first use node:test follows every promise to its end, which is an eighth of what whole bots cost. It needs that while a
 * file is read, to know whose suite a test is in; later only to name the test of an error that nothing caught.
 */
const following = hooksOf(() => after(() => undefined));

/** Set by the runner, which gives the same files to several shards. */
const claims = process.env.TEST_CLAIMS;

let current = "";
for (const event of ["uncaughtException", "unhandledRejection"])
  process.on(event, (error: unknown) => {
    process.exitCode = 1;
    process.stdout.write(`✖ failing tests: ${event} during ${current}\n${inspect(error)}\n`);
  });

for (const file of process.argv.slice(2)) {
  if (claims !== undefined && !claimFile(claims, file)) continue;
  const cpuBefore = cpuSeconds();
  current = file;
  keepThreads(!withOwnThreads.includes(file));
  for (const hook of following) hook.enable();
  await describe(file, { timeout }, async () => {
    await import(pathToFileURL(file).href);
    for (const hook of following) hook.disable();
    // Node would write it at the end; other shards, threads and the programs that tests start need the same modules now.
    flushCompileCache();
  });
  if (claims !== undefined) recordCpu(claims, file, cpuSeconds() - cpuBefore);
}

// A failed test can leave a timer or a server behind, which would keep this process alive for ever.
setTimeout(() => {
  process.stdout.write(`✖ failing tests: still running after the last file: ${process.getActiveResourcesInfo()}\n`);
  process.exit(1);
}, 120_000).unref();
