// Runs one test file as a suite of this process, which may run many.
import { type AsyncHook, createHook } from "node:async_hooks";
import { createRequire, flushCompileCache } from "node:module";
import { resolve } from "node:path";
import { after, describe } from "node:test";
import { pathToFileURL } from "node:url";
import { afterRunningFor } from "../../demo/slack/running-time.ts";
import { keepThreads } from "./kept-threads.ts";

/** For what would wait for ever: it fails, and is named. The time in which the process waits for a CPU is left out. */
const maxRunningMs = 600_000;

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

/**
 * For each new file, `import` makes promises for every import of every module below it, loaded or not. `require` does not.
 * It refuses a file with a top-level `await`, but has linked it by then, so `import` only runs it.
 */
async function loadFile(file: string): Promise<void> {
  try {
    createRequire(import.meta.url)(resolve(file));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_REQUIRE_ASYNC_MODULE") throw error;
    await import(pathToFileURL(file).href);
  }
}

/** Node reads a file once for each `query`. */
export async function runSuite(file: string, query = ""): Promise<void> {
  keepThreads(!withOwnThreads.includes(file));
  for (const hook of following) hook.enable();
  const limit = new AbortController();
  const cancel = afterRunningFor(maxRunningMs, () => limit.abort(new Error(`${file} ran for ${maxRunningMs} ms`)));
  await describe(file, { signal: limit.signal }, async () => {
    if (query === "") await loadFile(file);
    else await import(`${pathToFileURL(file).href}${query}`);
    for (const hook of following) hook.disable();
    // Node would write it at the end; other test processes, threads and the programs that tests start need the same modules now.
    flushCompileCache();
  });
  cancel();
}
