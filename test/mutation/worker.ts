// A process that runs tests for the mutation run. It loads the program once, with a switch in each guard.
import "../support/idle-connections.ts";
import "../support/property-seed.ts";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { runSuite } from "../support/run-suite.ts";
import { findGuards, wrapGuards } from "./guards.ts";
import { beginJob, evaluateGuard, type Job } from "./tracked-test.ts";

const files = new Map(process.argv.slice(2).map((file) => [pathToFileURL(file).href, file]));
const trackedTest = new URL("./tracked-test.ts", import.meta.url).href;

Object.assign(globalThis, { evaluateGuard });
registerHooks({
  resolve: (specifier, context, next) => next(specifier === "node:test" ? trackedTest : specifier, context),
  load(url, context, next) {
    const loaded = next(url, context);
    const file = files.get(url);
    if (file === undefined) return loaded;
    const text = String(loaded.source);
    const source = wrapGuards(text, findGuards(file, text), ({ id, disabled }) => [
      ` evaluateGuard(${JSON.stringify(id)}, ${disabled}, `,
      ")",
    ]);
    return { ...loaded, source };
  },
});

// A test that ran out of time goes on, and may throw long after its end.
for (const event of ["uncaughtException", "unhandledRejection"]) process.on(event, () => undefined);

let count = 0;
process.on("message", async (job: Job) => {
  const runs = beginJob(job);
  count += 1;
  await runSuite(job.file, `?run=${count}`);
  process.send?.(runs);
});
process.on("disconnect", () => process.exit());
process.send?.([]);
